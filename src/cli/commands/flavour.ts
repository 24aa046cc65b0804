import { openCourseState } from '../../app/course/course-state.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { getFlavour } from '../../course/progress/progress.ts';
import { readLab } from '../../lab/state/lab.ts';
import { type GlobalOptions, getLabName, printText } from '../context.ts';

/** Prints the tool whose commands the lessons show, after changing it if `flavour` is given. */
export async function runFlavourCommand(
  global: GlobalOptions,
  flavour: Flavour | undefined,
): Promise<void> {
  const labName = getLabName(global);
  // The setting is part of the progress, which must not exist without a lab.
  readLab(labName);
  const progress = (await openCourseState(labName)).update((latest) =>
    flavour === undefined ? latest : { ...latest, flavour },
  );
  printText(`The lessons show the commands of ${getFlavour(progress)}.`);
}
