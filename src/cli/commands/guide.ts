import { createLabActions } from '../../app/create-lab-actions.ts';
import { openCourseState } from '../../app/session/course-state.ts';
import type { ExitCode } from '../../util/errors.ts';
import { type GlobalOptions, getLabName } from '../context.ts';
import { runGuide } from '../terminal/guide/index.ts';

/**
 * Starts or resumes the guided course in the terminal. This function is called when the user runs
 * `halab` without a subcommand.
 */
export async function runGuideCommand(global: GlobalOptions): Promise<ExitCode> {
  const labName = getLabName(global);
  return runGuide(createLabActions(labName, await openCourseState(labName)), {
    yes: global.yes,
  });
}
