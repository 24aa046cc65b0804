// Puts a running cluster into each state of failover-states.yaml, evaluates the `failover` check,
// and reverts the state. Each observation is saved as a fixture for the unit tests.
//
//   halab --lab LAB reset quorum
//   node test/e2e/failover-states.ts --lab LAB [STATE ...]

import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { assertLabNamed } from '../../scripts/protect-labs.ts';
import { collectForFailoverCheck } from '../../src/app/diagnosis/failover.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { runSteps } from '../../src/app/tasks/solve.ts';
import { evaluateCheck } from '../../src/checks/index.ts';
import { getReachableMachines } from '../../src/checks/machines.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import { loadShellScript } from '../../src/util/shell-script.ts';
import { FAILOVER_FIXTURES, loadFailoverStates } from '../fixtures/failover-states.ts';
import { storeRecorded } from '../fixtures/recorded.ts';

assertLabNamed();
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { lab: { type: 'string', default: 'default' } },
});
const session = await openSession(values.lab, () => {});
const { machines } = session.lab;
const check = { failover: {} };
const savedCib = '/run/halab-saved.xml';

const active = getReachableMachines(await session.observe()).find(({ mounts }) =>
  mounts.some(({ target }) => target === '/srv/data'),
)?.name;
assert(active !== undefined, 'No node has /srv/data mounted. Reset the lab to the quorum lesson.');
const standby = active === 'node1' ? 'node2' : 'node1';
const targets = { active: [active], standby: [standby], nodes: [active, standby] };
const runOn = (on: string[], script: string): Promise<void> =>
  runSteps(session, [{ on, run: `active=${active} standby=${standby}\n${script}` }], 'The script');

const states = loadFailoverStates().filter(
  ({ name }) => positionals.length === 0 || positionals.includes(name),
);
let wrongCount = 0;
await runOn(targets.active, `cibadmin --query > ${savedCib}`);
for (const { name, description, expected, on, run, undo } of states) {
  try {
    await runOn(targets[on], run);
    await session.waitForIdle(30);
    const raw = await collectForFailoverCheck(session.shell, machines);
    storeRecorded(
      { versions: FAILOVER_FIXTURES, lesson: 'drbd-fencing', name },
      { note: description, ...raw },
    );
    const verdict = evaluateCheck(check, parseObservation(raw), machines);
    const { status, evidence } = formatVerdict(verdict, values.lab);
    if (status !== expected) wrongCount += 1;
    console.log(`${status === expected ? 'ok' : 'not ok'} ${name}: ${status}: ${evidence}`);
  } finally {
    if (undo !== undefined) await runOn(targets[on], undo);
    await runOn(
      targets.active,
      loadShellScript('app/smoke/scripts/restore-configuration.sh', { saved_cib: savedCib }),
    );
  }
}
console.log(`${states.length - wrongCount} passed, ${wrongCount} failed`);
process.exitCode = wrongCount === 0 ? 0 : 1;
