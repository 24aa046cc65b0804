import type { Course, Lesson, Task } from '../../course/lesson.ts';
import { hintShown, hintsShown, type Progress } from '../../course/progress.ts';
import { createStubLab, getLabFiles, type Lab, labExists, readLab } from '../../lab/lab.ts';
import type { Emit } from '../../util/events.ts';
import { courseOf } from './kept-course.ts';
import { readProgress, writeProgress } from './progress-file.ts';

/** A course and how far the learner is in it: all that is needed where no machine is asked. */
export interface Study {
  readonly lab: Lab;
  readonly course: Course;
  progress(): Progress;
  /** Changes the progress as it is on disk now, and returns it. */
  update(change: (progress: Progress) => Progress): Progress;
}

/** The study of a lab; tells by `emit` when a broken file with progress had to be set aside. */
export async function studyOf(lab: Lab, emit: Emit): Promise<Study> {
  return {
    lab,
    course: await courseOf(lab),
    progress: () => progressOf(lab, emit),
    update(change) {
      const progress = change(progressOf(lab, emit));
      writeProgress(getLabFiles.progress(lab), progress);
      return progress;
    },
  };
}

/** The study of a lab, or of one that there is not yet. Asks no machine. */
export const openStudy = (name: string): Promise<Study> =>
  studyOf(labExists(name) ? readLab(name) : createStubLab(name), notesToStderr);

/** Records that the learner sees one more hint of a task; after the last one, that again. @returns its index. */
export function nextHint(
  study: Pick<Study, 'progress' | 'update'>,
  lesson: Lesson,
  task: Task,
): number {
  const shown = hintsShown(study.progress(), lesson.id, task.id);
  if (shown < task.hints.length) study.update((now) => hintShown(now, lesson.id, task.id));
  return Math.min(shown, task.hints.length - 1);
}

export const notesToStderr: Emit = (event) => {
  if (event.type === 'note') process.stderr.write(`${event.text}\n`);
};

function progressOf(lab: Lab, emit: Emit): Progress {
  const { progress, setAside } = readProgress(getLabFiles.progress(lab));
  if (setAside !== null) {
    emit({
      type: 'note',
      code: 'progress-set-aside',
      text: `The file with your progress could not be read. It was kept as ${setAside}; done tasks are recognised when you check them again.`,
    });
  }
  return progress;
}
