import { join } from 'node:path';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { runStep, scaleEstimate } from '../../util/step.ts';
import { accelerators } from '../state/accelerator.ts';
import { type Lab, labFiles } from '../state/lab.ts';
import { createVagrantError, type VagrantLine, type VagrantOutcome } from '../vagrant/cli.ts';
import {
  type BringUpOptions,
  type BringUpStep,
  chooseErrorToReport,
  defaultLabDeps,
  getEngine,
} from './step.ts';

/** Powers off the VMs that halab cannot control, because their sockets have been deleted. */
export const stopUntrackedMachines: BringUpStep = async (lab, options) => {
  const stopped = await getEngine(lab, options).stopUntrackedMachines();
  if (stopped.length > 0) {
    options.emit({
      type: 'note',
      code: 'untracked-machines-stopped',
      text: `halab powered off ${stopped.join(', ')} and will now start the lab again. This was necessary because their sockets in /tmp had been deleted, so halab could no longer control the VMs. You do not need to do anything.`,
    });
  }
  return lab;
};

/** Starts the daemon that serves the virtual switch and the fence device. */
export const startDaemon: BringUpStep = async (lab, options) => {
  await getEngine(lab, options).prepare();
  return lab;
};

/** Starts the machines that exist and creates the missing ones. */
export const startOrCreateMachines: BringUpStep = async (lab, options) => {
  const engine = getEngine(lab, options);
  const states = await engine.getStates();
  const names = lab.machines.map(({ name }) => name);
  const stoppedMachines = names.filter(
    (name) => states[name] === 'off' || states[name] === 'paused',
  );
  const absentMachines = names.filter((name) => states[name] === 'absent');
  throwIfAborted(options.signal);
  if (stoppedMachines.length > 0) {
    const stepOptions = { step: 'start', title: `Starting ${stoppedMachines.join(', ')}` };
    await runStep(options.emit, stepOptions, () =>
      Promise.all(stoppedMachines.map((name) => engine.start(name))),
    );
  }
  throwIfAborted(options.signal);
  if (absentMachines.length === 0) return lab;
  await createMachines(lab, absentMachines, options);
  return lab;
};

/** Maps Vagrant's messages to short progress texts. */
const milestones: readonly [RegExp, string][] = [
  [/Creating the disks/, 'creating the disks'],
  [/Waiting for the VM/, 'booting'],
  [/Running provisioner/, 'provisioning'],
];

const UP_LOG = 'vagrant-up.log';

/**
 * Creates the given machines with a single `vagrant up` command, and reports the progress of each
 * machine separately. Whether the creation succeeded is only known when Vagrant exits, which can be
 * long after a machine has finished. This function therefore emits the progress events itself
 * instead of using the `runStep` helper.
 * @throws HalabError if Vagrant fails or a machine is not running afterwards.
 */
async function createMachines(
  lab: Lab,
  names: readonly string[],
  options: BringUpOptions,
): Promise<void> {
  const { emit, signal, deps = defaultLabDeps } = options;
  const started = performance.now();
  const getElapsedSeconds = (): number => (performance.now() - started) / 1000;
  /** The elapsed seconds at which Vagrant reported each machine as finished. */
  const finishedAtSeconds = new Map<string, number>();
  const estimateSeconds = scaleEstimate(accelerators[lab.state.accelerator].createSeconds);
  for (const name of names)
    emit({ type: 'step-started', step: name, title: `Creating ${name}`, estimateSeconds });
  const onLine = ({ target, type, data }: VagrantLine): void => {
    if (!names.includes(target) || finishedAtSeconds.has(target)) return;
    const milestone = type === 'ui' ? findMilestone(data.slice(1).join(',')) : undefined;
    if (milestone !== undefined) emit({ type: 'step-progress', step: target, text: milestone });
    if (type === 'action' && data[0] === 'up' && data[1] === 'end')
      finishedAtSeconds.set(target, getElapsedSeconds());
  };
  const outcome = await deps.runVagrant(lab, ['up', ...names], { log: UP_LOG, onLine, signal });
  const missing =
    outcome.exitCode === 0
      ? await listMachinesNotRunning(lab, names, options)
      : names.filter((name) => !finishedAtSeconds.has(name));
  const text = signal?.aborted === true ? 'interrupted' : 'failed';
  for (const step of names) {
    emit(
      missing.includes(step)
        ? { type: 'step-failed', step, text }
        : { type: 'step-done', step, seconds: finishedAtSeconds.get(step) ?? getElapsedSeconds() },
    );
  }
  assertCreated(lab, names, { outcome, missing }, options);
}

const findMilestone = (text: string): string | undefined =>
  milestones.find(([pattern]) => pattern.test(text))?.[1];

/**
 * Returns the machines in `names` that are not running after `vagrant up`. This check is needed
 * because Vagrant can exit with code 0 without creating any machine, for example if a wrapper
 * script, plugin or trigger ends it early.
 */
async function listMachinesNotRunning(
  lab: Lab,
  names: readonly string[],
  options: BringUpOptions,
): Promise<string[]> {
  // After an interruption, do not make the user wait for a status query.
  if (options.signal?.aborted === true) return [...names];
  const states = await getEngine(lab, options).getStates();
  return names.filter((name) => states[name] !== 'running');
}

function assertCreated(
  lab: Lab,
  names: readonly string[],
  { outcome, missing }: { outcome: VagrantOutcome; missing: readonly string[] },
  options: BringUpOptions,
): void {
  const args = ['up', ...names];
  if (outcome.exitCode !== 0) {
    const message = 'Not all machines could be started.';
    throw chooseErrorToReport(options, createVagrantError(lab, message, args, UP_LOG, outcome));
  }
  if (missing.length === 0) return;
  const verb = missing.length === 1 ? 'is' : 'are';
  throw new HalabError(
    `Vagrant reported success, but ${missing.join(' and ')} ${verb} not running.`,
    {
      reason: `\`${formatShellCommand(['vagrant', ...args])}\` exited with code 0. Full log: ${join(labFiles.logs(lab), UP_LOG)}`,
      next: `Check the host with "${halabCommand(lab.state.name, 'doctor')}", then run the failed command again to resume.`,
    },
  );
}
