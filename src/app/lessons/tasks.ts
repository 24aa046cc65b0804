import type { Flavour } from '../../course/model/flavours.ts';
import type { Task } from '../../course/model/lesson.ts';
import { assertLessonStarted, pickLesson, pickTask } from '../../course/progress/pick.ts';
import { getLessonStatus, type Progress } from '../../course/progress/progress.ts';
import type { Emit } from '../../util/events.ts';
import { Interrupted } from '../../util/interruption.ts';
import { openSession, withSession } from '../saved-work/open.ts';
import { checkTask } from '../tasks/check.ts';
import { runSolution } from '../tasks/solve.ts';

/**
 * Evaluates a task's checks on the VMs, and records the task as done if the checks pass. If
 * `selection` names no task, this uses the next unfinished task. If it names no lesson, this uses
 * the current lesson. If `noWait` is true, this does not wait for the cluster to become stable.
 * @throws Interrupted if the signal aborts before the task passes.
 */
export async function checkSelectedTask(
  labName: string,
  selection: { readonly lessonId: string | undefined; readonly taskId: string | undefined },
  { noWait, emit, signal }: { noWait: boolean; emit: Emit; signal: AbortSignal },
) {
  const session = await openSession(labName, emit);
  const progress = session.progress();
  const lesson = pickLesson(labName, session.course, progress, selection.lessonId);
  assertLessonStarted(labName, session.course, progress, lesson);
  const task = pickTask(labName, lesson, progress, selection.taskId);
  const result = await checkTask(session, lesson, task, {
    noWait,
    signal,
    onWait: (text) => emit({ type: 'note', code: 'waiting', text }),
  });
  if (signal.aborted && !result.passed) throw new Interrupted();
  const isDone = (state: Progress) => getLessonStatus(session.course, state, lesson.id) === 'done';
  return { lesson, task, result, finishesLesson: !isDone(progress) && isDone(session.progress()) };
}

/**
 * Runs a task's solution scripts for the given tool (pcs or crmsh) on the VMs, while holding the
 * lab's lock.
 */
export async function solveTask(
  labName: string,
  task: Task,
  flavour: Flavour,
  emit: Emit,
): Promise<void> {
  const purpose = `running the solution of "${task.title}"`;
  await withSession({ labName, emit }, 'work-on-challenge', purpose, (session) =>
    runSolution(session, task, flavour, ({ on }) =>
      emit({ type: 'note', code: 'solution-runs', text: `Running on ${on.join(' and ')}` }),
    ),
  );
}
