import { HalabError } from '../../util/errors.ts';
import { userVagrantHome, vagrantHome } from '../../util/paths.ts';
import { inStep } from '../../util/step.ts';
import { accelerators } from '../accelerator.ts';
import { type Box, isAdded, isBuilt, keptBox, verifyBox, wantedBox } from '../box.ts';
import { buildBox } from '../box-build.ts';
import { type Lab, writeLab } from '../lab.ts';
import { LabBusy, withLock } from '../lock.ts';
import { kindOf } from '../providers/index.ts';
import { vagrantError } from '../vagrant.ts';
import { writeVagrantConfig } from '../vagrant-config.ts';
import { type BringUpOptions, type BringUpStep, interruptedOr, providerIn } from './work.ts';

/** The Vagrant home that has the box of a lab's machines. */
const homeOf = (lab: Lab): string =>
  kindOf(lab).needs.ownVagrant ? vagrantHome() : userVagrantHome();

/**
 * Notes from which box the machines are or will be made, and builds it if need be.
 * @throws HalabError when a lab of another version of halab has lost its box.
 */
export const chooseBox: BringUpStep = async (lab, options) => {
  // Machines that the user's own Vagrant has made need their box no more, whichever it was.
  if (!kindOf(lab).needs.ownVagrant && lab.record.complete) return lab;
  const wanted = wantedBox(lab.record.provider, lab.record.arch);
  const { box: made } = lab.record;
  if (made === '' || made === wanted.name) {
    // What is there, or Vagrant has, needs no building, nor the internet that a build needs.
    if (!isAdded(wanted, homeOf(lab)) && !isBuilt(wanted)) await buildAlone(wanted, options);
  } else if (
    !isAdded({ name: made }, homeOf(lab)) &&
    keptBox(made, lab.record.provider, lab.record.arch) === null
  ) {
    throw new HalabError('The base box that this lab was made from is gone.', {
      reason: `It was ${made}, of another version of halab. This version makes ${wanted.name}.`,
      next: 'Make the lab anew (your progress goes with the old one): halab destroy, then halab up',
    });
  }
  return made === '' ? writeLab({ ...lab.record, box: wanted.name }) : lab;
};

/** Builds the box unless it is there; when another halab is at that, its end is waited for. */
async function buildAlone(box: Box, options: BringUpOptions): Promise<void> {
  const { emit, signal } = options;
  const build = (patience: number): Promise<void> =>
    withLock('box.build', 'building the base box', () => buildBox(box, emit, { signal }), {
      patience,
      signal,
    });
  try {
    await build(0);
  } catch (error) {
    if (!(error instanceof LabBusy)) throw error;
    const title = 'Waiting for the base box, which another halab builds';
    await inStep(emit, { step: 'box-elsewhere', title }, () => build(Number.POSITIVE_INFINITY));
  }
}

/** Gives the box to Vagrant, unless Vagrant has it. */
export const addBox: BringUpStep = async (lab, options) => {
  const { box: name, provider, arch } = lab.record;
  if (isAdded({ name }, homeOf(lab))) return lab;
  const box = keptBox(name, provider, arch);
  if (box === null) return lab;
  const title = 'Giving the box to Vagrant';
  await inStep(options.emit, { step: 'box-add', title, estimateSeconds: 20 }, async () => {
    await verifyBox(box, options.signal);
    const args = ['box', 'add', '--force', '--name', box.name, box.file];
    const log = 'vagrant-box-add.log';
    const outcome = await providerIn(lab, options).vagrant(args, { log, signal: options.signal });
    if (outcome.exitCode !== 0) {
      const what = 'Vagrant did not take the box.';
      throw interruptedOr(options, vagrantError(lab, what, args, log, outcome));
    }
  });
  return lab;
};

/** Finds out how the machines can run, as long as none was made, and says so. */
export const chooseAccelerator: BringUpStep = async (given, options) => {
  if (!kindOf(given).byQemu) return given;
  let lab = given;
  if (!lab.record.complete) {
    const choices = await kindOf(lab).choices?.(lab, options.run);
    lab = writeLab({ ...lab.record, ...choices, accelerator: await options.findAccelerator(lab) });
    writeVagrantConfig(lab);
  }
  const { note } = accelerators[lab.record.accelerator];
  if (note !== null) options.emit({ type: 'note', code: 'accelerator', text: note });
  return lab;
};
