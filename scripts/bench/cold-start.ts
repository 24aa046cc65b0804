import assert from 'node:assert/strict';
import { ProcessOutput } from 'zx';
import type { DrillResult } from '../../src/app/drills/run.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { runSteps } from '../../src/app/tasks/solve.ts';
import { restartFromDisks } from '../../src/trial/power.ts';
import { type RunHalab, thisCheckout, withNewLab } from './checkout.ts';
import { type BenchOptions, formatSeconds, measureMs } from './measure.ts';

async function solveLesson(halab: RunHalab): Promise<void> {
  await halab('up', '--at', 'virtual-ip');
  for (const task of ['vip', 'stickiness']) await halab('solution', task, '--run');
}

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
    await solveLesson(halab);
    const trialMs = await measureMs(() => halab('drill', 'cold-start'));
    const manualMs = await measureByHandMs(labName);
    print(
      `Trial: ${formatSeconds([trialMs])}. Reboot and switchover: ${formatSeconds([manualMs])}.`,
    );
    return trialMs / manualMs;
  });
}

const agent = '/usr/lib/ocf/resource.d/heartbeat/IPaddr2';

/** Mistakes on node2 that a running cluster does not show. The first two appear at the boot. */
const mistakes = {
  'A typo in corosync.conf': "echo '}' >> /etc/corosync/corosync.conf",
  'A masked service': 'systemctl mask pacemaker',
  'An address that cannot start': `sed -i 's/^ip_start() {/& ocf_exit_reason "No such interface"; exit 1/' ${agent}`,
};

/** Returns the mean duration of failing cold-start trials, divided by that of a passing one. */
export function benchFailingColdStart({ lab, print }: BenchOptions): Promise<number> {
  return withNewLab(thisCheckout, `${lab}-bench`, async (halab) => {
    await solveLesson(halab);
    await halab('checkpoint', 'save', 'solved');
    const passingMs = await measureMs(() => halab('drill', 'cold-start'));
    print(`No mistake: ${formatSeconds([passingMs])}.`);
    const failingMs: number[] = [];
    for (const [name, script] of Object.entries(mistakes)) {
      await halab('checkpoint', 'restore', 'solved');
      await halab('shell', 'node2', '--', 'sudo', 'sh', '-c', script);
      let output: unknown;
      const durationMs = await measureMs(async () => {
        output = await halab('drill', 'cold-start', '--json').catch((error: unknown) => error);
      });
      assert(output instanceof ProcessOutput && output.exitCode === 1, `${name}: ${output}`);
      const { verdicts } = JSON.parse(output.stdout) as DrillResult;
      const cause = verdicts.find(({ status }) => status === 'failed')?.evidence;
      print(`${name}: ${formatSeconds([durationMs])}. ${cause}`);
      failingMs.push(durationMs);
    }
    return failingMs.reduce((sum, ms) => sum + ms) / failingMs.length / passingMs;
  });
}
