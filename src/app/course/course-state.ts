import { join } from 'node:path';
import type { Course, Lesson, Task } from '../../course/model/lesson.ts';
import {
  countHintsShown,
  markHintShown,
  markSolutionShown,
  type Progress,
} from '../../course/progress/progress.ts';
import { type Lab, labFiles, readLabOrStub, runsScenario } from '../../lab/state/lab.ts';
import { type Emit, printNotesToStderr } from '../../util/events.ts';
import { withFileLockSync } from '../../util/flock.ts';
import { getHalabHome } from '../../util/paths.ts';
import { loadLabCourse } from './course-cache.ts';
import { readProgress, writeProgress } from './progress-file.ts';

/** A lab's course and the learner's progress in it. Using it never contacts a VM. */
export interface CourseState {
  readonly lab: Lab;
  readonly course: Course;
  progress(): Progress;
  /**
   * Applies a change to the progress file and returns the new progress. The file is locked from the
   * read to the write, so concurrent halab processes do not lose each other's changes.
   */
  update(change: (progress: Progress) => Progress): Progress;
}

/**
 * Loads a lab's course, and returns it with functions that read and update the learner's progress.
 * If the progress file is corrupt, a note is sent to `emit`.
 */
export async function loadCourseState(lab: Lab, emit: Emit): Promise<CourseState> {
  const file = labFiles.progress(lab);
  return {
    lab,
    course: await loadLabCourse(lab),
    progress: () => addChallenge(lab, readProgress(file, emit)),
    update: (change) =>
      withFileLockSync(getProgressLockFile(lab), () => {
        const previous = readProgress(file, emit);
        const progress = change(previous);
        if (progress !== previous) writeProgress(file, progress);
        return addChallenge(lab, progress);
      }),
  };
}

/** Does the same as `loadCourseState`, but returns null for the lab of a scenario. */
export const findCourseState = async (lab: Lab, emit: Emit): Promise<CourseState | null> =>
  runsScenario(lab.state) ? null : loadCourseState(lab, emit);

function addChallenge({ state }: Lab, progress: Progress): Progress {
  const saved = readLabOrStub(state.name).state.savedWork.find(
    ({ reason }) => reason === 'challenge',
  );
  if (saved?.lesson === undefined) return progress;
  const openPhase = progress.isChallengeSolved ? 'solved' : 'open';
  const phase = saved.phase === 'open' ? openPhase : 'changing';
  return { ...progress, challenge: { lesson: saved.lesson, phase } };
}

/**
 * Loads the course and the learner's progress for the named lab. If the lab does not exist yet,
 * this uses a placeholder lab with default settings.
 */
export const openCourseState = (labName: string): Promise<CourseState> =>
  loadCourseState(readLabOrStub(labName), printNotesToStderr);

/**
 * Advances to the next hint for a lesson task, and records in the learner's progress that the hint
 * was shown.
 * @returns The index of the hint to show. Once all hints have been shown, this is always the index
 * of the last hint.
 */
export function revealNextHint(
  courseState: Pick<CourseState, 'update'>,
  lesson: Lesson,
  task: Task,
): number {
  let shown = 0;
  // Count under the lock, so that concurrent requests reveal different hints.
  courseState.update((progress) => {
    shown = countHintsShown(progress, lesson.id, task.id);
    if (shown >= task.hints.length) return progress;
    const updated = markHintShown(progress, lesson.id, task.id);
    // The last hint contains all commands.
    return shown + 1 === task.hints.length
      ? markSolutionShown(updated, lesson.id, task.id)
      : updated;
  });
  return Math.min(shown, task.hints.length - 1);
}

/**
 * Returns the path of the lock file that protects the learner's progress file. Progress updates do
 * not use the lab's main lock, because a drill or a reset can hold that lock for minutes.
 */
const getProgressLockFile = (lab: Lab): string =>
  join(getHalabHome(), 'locks', `${lab.state.name}.progress`);
