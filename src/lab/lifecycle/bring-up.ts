import { throwIfAborted } from '../../util/interruption.ts';
import { formatDuration } from '../../util/time-format.ts';
import { isClone } from '../image/link.ts';
import { findPendingRestore, type Lab, writeLab } from '../state/lab.ts';
import { waitForEarlierVagrant } from '../vagrant/cli.ts';
import { writeVagrantConfig } from '../vagrant/config.ts';
import { chooseAccelerator } from './accelerator.ts';
import { addBox, ensureBox, warnAboutMissingUpdates } from './box.ts';
import { ensureSshKey } from './key.ts';
import { startDaemon, startOrCreateMachines, stopUntrackedMachines } from './machines.ts';
import { chooseSshPorts } from './ports.ts';
import { type BringUpOptions, type BringUpStep, chooseErrorToReport, getEngine } from './step.ts';
import { provisionRemainingMachines, waitForMachines, writeSshAddresses } from './wait-for-ssh.ts';

/**
 * The steps of a bring-up, in order. Each step skips work that is already done, so the whole list
 * can be run again.
 */
const vagrantSteps: readonly BringUpStep[] = [
  waitForVagrant,
  stopUntrackedMachines,
  ensureBox,
  chooseSshPorts,
  writeConfig,
  ensureSshKey,
  addBox,
  warnAboutMissingUpdates,
  (lab, options) => chooseAccelerator(lab, getEngine(lab, options), options),
  startDaemon,
  startOrCreateMachines,
  writeSshAddresses,
  waitForMachines,
  provisionRemainingMachines,
  markComplete,
];

/** A lab whose machines were cloned from an image needs no box. */
const cloneSteps = vagrantSteps.filter(
  (step) => ![ensureBox, addBox, warnAboutMissingUpdates, markComplete].includes(step),
);

/**
 * Sets up the SSH key, ports and configuration of a lab whose machines are about to be cloned.
 * @returns The lab with its updated state.
 */
export async function prepareClone(initialLab: Lab, options: BringUpOptions): Promise<Lab> {
  let lab = initialLab;
  for (const step of [chooseSshPorts, writeConfig, ensureSshKey, writeSshAddresses])
    lab = await step(lab, options);
  return lab;
}

/**
 * Starts and provisions every machine of a lab. Each machine may be missing, partly created,
 * powered off or already running. After an interruption, calling this function again resumes the
 * work.
 * @returns The lab with its updated state.
 * @throws HalabError if a machine cannot be started.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function bringUp(initialLab: Lab, options: BringUpOptions): Promise<Lab> {
  if (await isAwaitingRestore(initialLab, options))
    return stopUntrackedMachines(initialLab, options);
  const started = performance.now();
  let lab = initialLab;
  try {
    for (const step of isClone(lab) ? cloneSteps : vagrantSteps) {
      throwIfAborted(options.signal);
      lab = await step(lab, options);
    }
  } catch (error) {
    // Ctrl-C also kills child processes, so report the interruption instead of their failure.
    throw chooseErrorToReport(options, error);
  }
  const duration = formatDuration((performance.now() - started) / 1000);
  options.emit({
    type: 'note',
    code: 'machines-up',
    text:
      lab.machines.length === 2
        ? `Both machines are up (${duration}).`
        : `All ${lab.machines.length} machines are up (${duration}).`,
  });
  return lab;
}

/**
 * Returns true if the next session starts the machines, by repeating an interrupted restore. A boot
 * before that would be wasted, and a clone may not even have its SSH keys yet.
 */
async function isAwaitingRestore(lab: Lab, options: BringUpOptions): Promise<boolean> {
  if (findPendingRestore(lab.state) === null) return false;
  const states = await getEngine(lab, options).getStates();
  return isClone(lab) || !Object.values(states).includes('absent');
}

async function waitForVagrant(lab: Lab, { emit, signal }: BringUpOptions): Promise<Lab> {
  await waitForEarlierVagrant(lab, emit, signal);
  return lab;
}

async function writeConfig(lab: Lab): Promise<Lab> {
  writeVagrantConfig(lab);
  return lab;
}

async function markComplete(lab: Lab): Promise<Lab> {
  // Machines that are only created to build an image are not ready for the user.
  return writeLab({ ...lab.state, complete: lab.state.pendingClone === undefined });
}
