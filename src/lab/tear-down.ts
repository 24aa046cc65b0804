import { existsSync, rmSync } from 'node:fs';
import type { Emit } from '../util/events.ts';
import { forEachMachine } from '../util/for-each-machine.ts';
import { endMarked, endTimer } from '../util/process.ts';
import type { Runner } from '../util/run.ts';
import { inStep } from '../util/step.ts';
import { waitFor } from '../util/wait.ts';
import { type Reach, usualReach } from './bring-up/work.ts';
import { getLabDir, getLabFiles, type Lab, writeLab } from './lab.ts';
import { kindOf } from './providers/index.ts';
import { labToRemove } from './rescue.ts';
import { endConnections } from './ssh.ts';
import { runningVagrant, vagrantError, waitForEarlierVagrant } from './vagrant.ts';
import { completeVagrantConfig } from './vagrant-config.ts';

export interface TearDownOptions {
  readonly run: Runner;
  readonly emit: Emit;
  readonly reach?: Reach;
}

/** Milliseconds in which a machine shuts itself down, under emulation too. */
const shutdownWithin = 60_000;

/**
 * Powers the machines off; what is on their disks stays. Each shuts itself down, all at once; what
 * does not get there in time has its power cut.
 */
export async function powerDown(
  lab: Lab,
  { run, emit, reach = usualReach }: TearDownOptions,
): Promise<void> {
  await waitForEarlierVagrant(lab, emit);
  const title = 'Shutting the machines down';
  await inStep(emit, { step: 'down', title, estimateSeconds: 20 }, async () => {
    const provider = reach.providerOf(lab, run);
    completeVagrantConfig(lab);
    if (existsSync(getLabFiles.sshConfig(lab))) {
      const shell = reach.shellOf(lab, run);
      // The answer may be lost with the connection.
      await Promise.all(
        lab.machines.map(({ name }) => shell.runAsRoot(name, 'systemctl poweroff --no-block')),
      );
    }
    await closeConnections(lab, run);
    let stillOn: string[] = [];
    const areOff = async (): Promise<true | null> => {
      const states = Object.entries(await provider.states());
      stillOn = states.flatMap(([name, state]) =>
        state === 'off' || state === 'absent' ? [] : [name],
      );
      return stillOn.length === 0 ? true : null;
    };
    await waitFor(areOff, { timeoutMs: shutdownWithin, intervalMs: 1000 });
    await forEachMachine(stillOn, (machine) => provider.powerOff(machine));
  });
}

/** Removes a lab with all that belongs to it: machines, disks, switch, sockets, daemons, keys, progress. */
export async function destroy(
  name: string,
  { run, emit, reach = usualReach }: TearDownOptions,
): Promise<void> {
  const lab = labToRemove(name);
  const title = `Removing the lab "${name}"`;
  await inStep(emit, { step: `destroy-${name}`, title, estimateSeconds: 10 }, async () => {
    await removeMachines(lab, run, reach);
    rmSync(getLabDir(name), { recursive: true, force: true });
  });
}

/** How machines go, with all that works on them. Each step finds out what an earlier one has left to do. */
const removal: readonly ((lab: Lab, run: Runner, reach: Reach) => Promise<void>)[] = [
  endTimers,
  endVagrant,
  closeConnections,
  destroyMachines,
  disposeOfTheRest,
  noteRemoved,
];

/** Removes the machines with their disks and checkpoints, and whatever ran for them; the lab stays on record, and bringUp makes new ones. */
export async function removeMachines(
  lab: Lab,
  run: Runner,
  reach: Reach = usualReach,
): Promise<void> {
  for (const step of removal) await step(lab, run, reach);
}

async function endTimers(lab: Lab): Promise<void> {
  for (const fault of lab.record.standing) await endTimer(fault);
}

/** Ends a vagrant of an earlier halab: it works on the very machines that are to go. */
async function endVagrant(lab: Lab): Promise<void> {
  const vagrant = runningVagrant(lab);
  if (vagrant !== null) await endMarked(vagrant);
}

async function closeConnections(lab: Lab, run: Runner): Promise<void> {
  if (!existsSync(getLabFiles.sshConfig(lab))) return;
  await Promise.all(lab.machines.map(({ name }) => endConnections(lab, name, run)));
}

async function destroyMachines(lab: Lab, run: Runner, reach: Reach): Promise<void> {
  if (!existsSync(getLabFiles.vagrantState(lab)) || !existsSync(getLabFiles.vagrantConfig(lab)))
    return;
  const provider = reach.providerOf(lab, run);
  await provider.prepare();
  completeVagrantConfig(lab);
  const args = ['destroy', '--force'];
  const log = 'vagrant-destroy.log';
  const outcome = await provider.vagrant(args, { log });
  if (outcome.exitCode === 0 || kindOf(lab).removesAlone) return;
  const what = `The machines of the lab "${lab.record.name}" could not be removed.`;
  throw vagrantError(lab, what, args, log, outcome);
}

async function disposeOfTheRest(lab: Lab, run: Runner, reach: Reach): Promise<void> {
  await reach.providerOf(lab, run).dispose();
}

async function noteRemoved(lab: Lab): Promise<void> {
  rmSync(getLabFiles.checkpoints(lab), { force: true });
  if (existsSync(getLabFiles.record(lab)))
    writeLab({ ...lab.record, standing: [], checkpointing: null });
}
