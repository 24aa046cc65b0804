import { assertGoesOn } from '../util/interruption.ts';
import { setUpTheRest, waitForMachines, writeAddresses } from './bring-up/answers.ts';
import { addBox, chooseAccelerator, chooseBox } from './bring-up/box.ts';
import { makeKey } from './bring-up/key.ts';
import { endStrays, prepare, removeOrphans, startOrMake } from './bring-up/machines.ts';
import { choosePorts } from './bring-up/ports.ts';
import { type BringUpOptions, type BringUpStep, interruptedOr } from './bring-up/work.ts';
import { type Lab, writeLab } from './lab.ts';
import { waitForEarlierVagrant } from './vagrant.ts';
import { writeVagrantConfig } from './vagrant-config.ts';

/** How machines come up. Each step finds out what an earlier bring-up has done of it, so that all can be run again. */
const recipe: readonly BringUpStep[] = [
  waitForEarlier,
  endStrays,
  chooseBox,
  choosePorts,
  writeConfig,
  makeKey,
  addBox,
  chooseAccelerator,
  prepare,
  removeOrphans,
  startOrMake,
  writeAddresses,
  waitForMachines,
  setUpTheRest,
  noteComplete,
];

/**
 * Brings every machine of the lab up and set up to the end, from whatever state they are in: absent,
 * half made, powered off or running. Running it again after any interruption carries on.
 * @returns the lab with its record as it is now.
 * @throws HalabError when a machine cannot be brought up, or (exit 130) when it is asked to end.
 */
export async function bringUp(given: Lab, options: BringUpOptions): Promise<Lab> {
  const started = performance.now();
  let lab = given;
  try {
    for (const step of recipe) {
      assertGoesOn(options.signal);
      lab = await step(lab, options);
    }
  } catch (error) {
    // Ctrl-C in a terminal ends also the programs that are asked something: what they then lack is no failure.
    throw interruptedOr(options, error);
  }
  const seconds = Math.round((performance.now() - started) / 1000);
  options.emit({
    type: 'note',
    code: 'machines-up',
    text: `${lab.machines.length === 2 ? 'Both' : `All ${lab.machines.length}`} machines are up (${seconds} s).`,
  });
  return lab;
}

async function waitForEarlier(lab: Lab, { emit, signal }: BringUpOptions): Promise<Lab> {
  await waitForEarlierVagrant(lab, emit, signal);
  return lab;
}

async function writeConfig(lab: Lab): Promise<Lab> {
  writeVagrantConfig(lab);
  return lab;
}

async function noteComplete(lab: Lab): Promise<Lab> {
  return writeLab({ ...lab.record, complete: true });
}
