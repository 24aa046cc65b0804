// Cuts DRBD's replication link and then the primary's power, ten times, and verifies that no
// acknowledged write is lost. The delay between the two faults varies, so that the power fails
// before DRBD notices the cut, while the fence-peer handler runs, and after it has finished.
//
//   halab --lab LAB reset quorum
//   node test/e2e/replication-cuts.ts --lab LAB

import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { assertLabNamed } from '../../scripts/protect-labs.ts';
import { runDrill } from '../../src/app/drills/run.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { formatVerdictLines } from '../../src/app/smoke/expectations.ts';
import { getLesson } from '../../src/course/progress/pick.ts';

/** DRBD notices the cut within about 10 seconds (ping-int). */
const DELAYS_SECONDS = [2, 6, 8, 10, 11, 12, 14, 16, 20, 25];

assertLabNamed();
const { values } = parseArgs({ options: { lab: { type: 'string', default: 'default' } } });
const session = await openSession(values.lab, () => {});
const drill = getLesson(session.course, 'drbd-fencing').drills.find(
  ({ id }) => id === 'replication-link',
);
assert(drill?.fault !== undefined, 'The lesson drbd-fencing has no drill "replication-link".');

// After an early power cut the survivor has every acknowledged write, so it may be promoted.
const peerIsFenced = {
  command: {
    description: 'The remaining node has fenced its peer',
    on: 'one-node',
    exit: 0,
    run: "crm_mon -1 | grep -q 'OFFLINE: \\[' && drbdadm dstate r0",
  },
} as const;

const { parameters } = drill.fault;
assert(parameters.run?.includes('--on-active=30'), 'The drill no longer uses a 30 s timer.');

let failedCount = 0;
for (const seconds of DELAYS_SECONDS) {
  const run = parameters.run?.replace('--on-active=30', `--on-active=${seconds}`) ?? '';
  const fault = { ...drill.fault, parameters: { ...parameters, run } };
  const { passed, verdicts } = await runDrill(
    session,
    // biome-ignore lint/suspicious/noThenProperty: this is the name of a drill's field
    { ...drill, fault, then: [peerIsFenced], holdSeconds: null },
    { emit: () => {} },
  );
  if (!passed) failedCount += 1;
  console.log(`${passed ? 'ok' : 'not ok'} power cut ${seconds} s after the link cut`);
  console.log(formatVerdictLines(verdicts).replace(/^/gm, '  '));
}
console.log(`${DELAYS_SECONDS.length - failedCount} passed, ${failedCount} failed`);
process.exitCode = failedCount === 0 ? 0 : 1;
