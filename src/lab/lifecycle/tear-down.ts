import { existsSync, rmSync } from 'node:fs';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { sendSignal, terminateByIdentity, terminateFaultTimer } from '../../util/process.ts';
import type { Runner } from '../../util/run.ts';
import { removeStateFile } from '../../util/state-file.ts';
import { runStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import type { Engine } from '../engine/engine.ts';
import { closeAllConnections } from '../ssh/ssh.ts';
import { adaptEstimate } from '../state/accelerator.ts';
import { getLabDir, type Lab, labFiles, writeLab } from '../state/lab.ts';
import { findRunningVagrant, waitForEarlierVagrant } from '../vagrant/cli.ts';
import { loadLabForRemoval } from './recover-state.ts';
import { defaultLabDeps, type LabDeps } from './step.ts';

export interface TearDownOptions {
  readonly run: Runner;
  readonly emit: Emit;
  readonly deps?: LabDeps;
}

/** How long a machine may take to shut down, even under emulation. */
export const SHUTDOWN_TIMEOUT_MS = 60_000;

export const describePowerCut = (machine: string): string =>
  `${machine} did not finish its shutdown in time, so halab cut its power.`;

/**
 * Shuts all machines down in parallel and keeps their disks. A machine that is still running after
 * 60 s is powered off.
 */
export async function shutDownLab(
  lab: Lab,
  { run, emit, deps = defaultLabDeps }: TearDownOptions,
): Promise<void> {
  await waitForEarlierVagrant(lab, emit);
  const title = 'Shutting down the machines';
  const estimateSeconds = adaptEstimate(lab.state.accelerator, 20);
  await runStep(emit, { step: 'down', title, estimateSeconds }, async () => {
    const engine = deps.createEngine(lab, run);
    if (existsSync(labFiles.sshConfig(lab))) {
      const shell = deps.createShell(lab, run);
      // Ignore the result: the connection may close before it arrives.
      await Promise.all(
        lab.machines.map(({ name }) => shell.runAsRoot(name, 'systemctl poweroff --no-block')),
      );
    }
    await closeConnections(lab, run);
    const names = lab.machines.map(({ name }) => name);
    for (const name of await waitUntilOff(engine, names, { timeoutMs: SHUTDOWN_TIMEOUT_MS })) {
      emit({ type: 'note', code: 'power-cut', text: describePowerCut(name) });
    }
  });
}

/**
 * Waits for machines that are shutting down, and powers off those that outlast the timeout.
 * @returns The machines that had to be powered off.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function waitUntilOff(
  engine: Engine,
  machines: readonly string[],
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal | undefined },
): Promise<readonly string[]> {
  let stillOn = machines;
  const pollAllOff = async (): Promise<true | null> => {
    const states = await engine.getStates();
    stillOn = machines.filter((name) => states[name] !== 'off' && states[name] !== 'absent');
    return stillOn.length === 0 ? true : null;
  };
  await waitFor(pollAllOff, { timeoutMs, intervalMs: 1000, signal });
  throwIfAborted(signal);
  await forEachMachine(stillOn, (machine) => engine.powerOff(machine));
  return stillOn;
}

/**
 * Removes a lab completely: machines, disks, virtual switch, sockets, daemons, keys and progress.
 */
export async function destroyLab(
  name: string,
  { run, emit, deps = defaultLabDeps }: TearDownOptions,
): Promise<void> {
  const lab = loadLabForRemoval(name);
  const title = `Removing lab "${name}"`;
  await runStep(emit, { step: `destroy-${name}`, title, estimateSeconds: 3 }, async () => {
    // Save no state here, because the disk may be full.
    await disposeMachines(lab, run, deps);
    rmSync(getLabDir(name), { recursive: true, force: true });
  });
}

/** Stops a lab's processes and deletes its machines. Each step skips work that is already done. */
async function disposeMachines(lab: Lab, run: Runner, deps: LabDeps): Promise<void> {
  for (const fault of lab.state.activeFaults) await terminateFaultTimer(fault);
  await stopVagrant(lab);
  await closeConnections(lab, run);
  await deps.createEngine(lab, run).dispose();
}

/**
 * Removes a lab's machines, disks, checkpoints and daemons. Keeps the lab's settings and the
 * learner's progress, so `halab up` can create new machines later.
 */
export async function removeMachines(
  lab: Lab,
  run: Runner,
  deps: LabDeps = defaultLabDeps,
): Promise<void> {
  await disposeMachines(lab, run, deps);
  clearMachineState(lab);
}

/**
 * Stops any Vagrant process that an earlier halab command left running for this lab, so that it
 * cannot interfere with removing the machines.
 */
async function stopVagrant(lab: Lab): Promise<void> {
  const vagrant = findRunningVagrant(lab);
  if (vagrant === null) return;
  // A child process in Vagrant's process group could otherwise still start a machine.
  sendSignal(-vagrant.pid, 'SIGTERM');
  await terminateByIdentity(vagrant);
}

async function closeConnections(lab: Lab, run: Runner): Promise<void> {
  if (!existsSync(labFiles.sshConfig(lab))) return;
  await Promise.all(lab.machines.map(({ name }) => closeAllConnections(lab, name, run)));
}

function clearMachineState(lab: Lab): void {
  removeStateFile(labFiles.checkpoints(lab));
  for (const path of [labFiles.image(lab), labFiles.newImage(lab)])
    rmSync(path, { recursive: true, force: true });
  if (existsSync(labFiles.state(lab)))
    writeLab({
      ...lab.state,
      activeFaults: [],
      pendingCheckpoint: null,
      savedWork: [],
      isBuildingImage: undefined,
    });
}
