import assert from 'node:assert/strict';
import { openSession } from '../../src/app/saved-work/open.ts';
import { runSteps } from '../../src/app/tasks/solve.ts';
import { restartFromDisks } from '../../src/trial/power.ts';
import { thisCheckout, withNewLab } from './checkout.ts';
import { type BenchOptions, formatSeconds, measureMs } from './measure.ts';

/** Reboots all VMs and moves the address, without saving or checking anything. */
async function measureByHandMs(labName: string): Promise<number> {
  const session = await openSession(labName, () => {});
  const { machines, variables } = session.lab;
  const run = (on: string[], script: string) =>
    runSteps(session, [{ on, run: script }], 'The script');
  const waitForAddress = (node: string) =>
    run([node], `until ip address show to ${variables.vip} | grep -q .; do sleep 1; done`);
  return measureMs(async () => {
    assert(await restartFromDisks(session, machines), 'A machine did not boot.');
    await run(['node1', 'node2'], 'systemctl start corosync pacemaker');
    // With equal scores, Pacemaker chooses the first node.
    await waitForAddress('node1');
    await run(['node1'], 'crm_standby --update on');
    await waitForAddress('node2');
  });
}

/** Returns the duration of a cold-start trial, divided by that of a reboot plus a switchover. */
export function benchColdStart({ lab, print }: BenchOptions): Promise<number> {
  const labName = `${lab}-bench`;
  return withNewLab(thisCheckout, labName, async (halab) => {
    await halab('up', '--at', 'virtual-ip');
    for (const task of ['vip', 'stickiness']) await halab('solution', task, '--run');
    const trialMs = await measureMs(() => halab('drill', 'cold-start'));
    const manualMs = await measureByHandMs(labName);
    print(
      `Trial: ${formatSeconds([trialMs])}. Reboot and switchover: ${formatSeconds([manualMs])}.`,
    );
    return trialMs / manualMs;
  });
}
