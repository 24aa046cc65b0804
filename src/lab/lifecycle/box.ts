import { join } from 'node:path';
import { HalabError } from '../../util/errors.ts';
import { tryParseJson, tryReadText } from '../../util/read-file.ts';
import { runStep } from '../../util/step.ts';
import type { BoxManifest } from '../box/archive.ts';
import {
  type Box,
  findBuiltBox,
  getAddedBoxDir,
  getCourseBox,
  isBoxAdded,
  isBoxBuilt,
  reportMissingUpdates,
  verifyBox,
} from '../box/box.ts';
import { buildBox } from '../box/build.ts';
import { formatRecreateCommands, type Lab, writeLab } from '../state/lab.ts';
import { type BringUpStep, runVagrantOrThrow } from './step.ts';

/** Returns the box that must be built before a lab's VMs can be created, or null if none must. */
export function findBoxToBuild(lab: Lab): Box | null {
  const box = getCourseBox(lab.state);
  const isUsed = lab.state.box === '' || lab.state.box === box.name;
  return isUsed && !isBoxAdded(box) && !isBoxBuilt(box) ? box : null;
}

/**
 * Builds the lab's Vagrant box if the box is missing. For a new lab, this function also saves the
 * box name in the lab's state file.
 * @throws HalabError if the lab uses a box from another halab version and that box no longer
 * exists.
 */
export const ensureBox: BringUpStep = async (lab, { emit, signal }) => {
  const currentBox = getCourseBox(lab.state);
  const { box: labBoxName, requestedAccelerator: accelerator } = lab.state;
  if (labBoxName === '' || labBoxName === currentBox.name) {
    if (findBoxToBuild(lab) !== null) await buildBox(currentBox, emit, { accelerator, signal });
  } else if (
    !isBoxAdded({ name: labBoxName }) &&
    findBuiltBox(labBoxName, lab.state.arch) === null
  ) {
    throw new HalabError('The box that this lab was created from no longer exists.', {
      reason: `The lab uses the box ${labBoxName}, which another halab version built. This version builds a different box, ${currentBox.name}.`,
      next: `Recreate the lab (this deletes its progress): ${formatRecreateCommands(lab.state)}`,
    });
  }
  return labBoxName === '' ? writeLab({ ...lab.state, box: currentBox.name }) : lab;
};

/** Verifies the lab's box and adds it to Vagrant, unless Vagrant already has it. */
export const addBox: BringUpStep = async (lab, options) => {
  const { box: name, arch, course, topology } = lab.state;
  if (isBoxAdded({ name })) return lab;
  const box = findBuiltBox(name, arch);
  if (box === null) return lab;
  const title = 'Adding the box to Vagrant';
  await runStep(options.emit, { step: 'box-add', title, estimateSeconds: 20 }, async () => {
    await verifyBox({ ...box, course, addons: topology.addons ?? [] }, options.signal);
    const args = ['box', 'add', '--force', '--provider', 'halab', '--name', box.name, box.file];
    await runVagrantOrThrow(lab, args, 'Cannot add the box to Vagrant.', options);
  });
  return lab;
};

/** Warns before a lab's VMs are created from a box that lacks Debian's security updates. */
export const warnAboutMissingUpdates: BringUpStep = async (lab, { emit }) => {
  const text = tryReadText(join(getAddedBoxDir(lab.state.box), 'manifest.json')) ?? '';
  const manifest = tryParseJson(text) as Partial<BoxManifest> | undefined;
  if (!lab.state.complete && manifest?.lacksSecurityUpdates === true)
    reportMissingUpdates(getCourseBox(lab.state), emit);
  return lab;
};
