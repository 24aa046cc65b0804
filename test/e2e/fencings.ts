// Fences the two nodes in turn, and verifies that each rejoins the cluster by itself. The race that
// this test looks for needs a fast boot, so run it at laptop speed.
//
//   npm run laptop-speed -- up --lab LAB --at drbd-fencing
//   npm run laptop-speed -- test/e2e/fencings.ts --lab LAB [--count 20]

import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { assertLabNamed } from '../../scripts/protect-labs.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { formatVerdictLines } from '../../src/app/smoke/expectations.ts';
import { checkSchema, evaluateCheck } from '../../src/checks/index.ts';
import { formatVerdict, isPassed } from '../../src/checks/verdict.ts';
import { waitFor } from '../../src/util/wait.ts';

const WAIT = { timeoutMs: 180_000, intervalMs: 3000 };

assertLabNamed();
const { values } = parseArgs({
  options: {
    lab: { type: 'string', default: 'default' },
    count: { type: 'string', default: '20' },
  },
});
const session = await openSession(values.lab, () => {});
const bothOnline = checkSchema.parse({ online: { nodes: 'all', dc: true } });

/** Returns the output of a script, or null if the script fails or the node does not answer. */
async function tryRun(node: string, script: string): Promise<string | null> {
  const { exitCode, stdout } = await session.shell.runAsRoot(node, script, WAIT);
  return exitCode === 0 ? stdout : null;
}

const readBootId = (node: string) => tryRun(node, 'cat /proc/sys/kernel/random/boot_id');

/** Fences `victim` from `peer`. Throws unless it boots, joins and brings its disk up to date. */
async function fenceAndWaitForRejoin(victim: string, peer: string): Promise<void> {
  const oldBootId = await readBootId(victim);
  assert(oldBootId !== null, `${victim} does not answer.`);
  assert((await tryRun(peer, `stonith_admin --reboot ${victim}`)) !== null, 'The fencing failed.');
  await session.connections.drop(victim);
  const hasBooted = async () => ![null, oldBootId].includes(await readBootId(victim)) || null;
  assert(await waitFor(hasBooted, WAIT), `${victim} has not booted.`);

  // Only Pacemaker brings up DRBD, so this proves that the node runs resources again.
  const inSync = 'drbdadm dstate r0 | grep -x UpToDate/UpToDate && crm_resource --wait';
  const isInSync = (await waitFor(() => tryRun(victim, inSync), WAIT)) !== null;
  const verdict = evaluateCheck(bothOnline, await session.observe(), session.lab.machines);
  assert(isPassed(verdict), formatVerdictLines([formatVerdict(verdict, values.lab)]));
  assert(isInSync, `DRBD on ${victim} is not in sync.`);
}

const count = Number(values.count);
for (let round = 1; round <= count; round++) {
  const [victim, peer] = round % 2 === 1 ? ['node2', 'node1'] : ['node1', 'node2'];
  await fenceAndWaitForRejoin(victim, peer);
  console.log(`ok ${round} ${victim} has rejoined`);
}
console.log(`${count} passed, 0 failed`);
