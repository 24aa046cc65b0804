import { openCourseState } from '../../app/course/course-state.ts';
import { messages } from '../../app/live/messages.ts';
import { readLab } from '../../lab/state/lab.ts';
import { type GlobalOptions, getLabName, printText } from '../context.ts';

/** Prints the walk-through setting of a lab, after changing it if `setting` is given. */
export async function runWalkThroughCommand(
  global: GlobalOptions,
  setting: 'on' | 'off' | undefined,
): Promise<void> {
  const labName = getLabName(global);
  // The setting is part of the progress, which must not exist without a lab.
  readLab(labName);
  const { isWalkThrough } = (await openCourseState(labName)).update((progress) =>
    setting === undefined ? progress : { ...progress, isWalkThrough: setting === 'on' },
  );
  printText(
    isWalkThrough
      ? `The walk-through is on, so every task shows its commands. ${messages.walkThrough.explanation}`
      : 'The walk-through is off, so some tasks state only a goal.',
  );
}
