import {
  type FormattedVerdict,
  failed,
  formatVerdict,
  type Verdict,
} from '../../checks/verdict.ts';
import type { Course, Lesson } from '../../course/model/lesson.ts';
import { hasChangedMachinesLast } from '../../course/progress/challenge.ts';
import { listConflictingLessons } from '../../course/progress/parts.ts';
import {
  getLessonStatus,
  isTaskDone,
  markLessonEntered,
  type Progress,
  selectLesson,
  unlocksDependents,
} from '../../course/progress/progress.ts';
import { isInspecting, readLab } from '../../lab/state/lab.ts';
import { abortOn } from '../../trial/cluster-handle.ts';
import { toProblem } from '../../trial/messages.ts';
import { type CourseState, loadCourseState } from '../course/course-state.ts';
import { endChallenge } from '../saved-work/challenge.ts';
import {
  type LabContext,
  openSession,
  openSessionAllowingDrill,
  withSession,
} from '../saved-work/open.ts';
import { findUnmetEntryChecks } from '../tasks/entry-checks.ts';
import { runLessonStart, trySaveLessonStart } from '../tasks/reset.ts';

export type BeginLessonResult =
  | { readonly status: 'begun' }
  | { readonly status: 'prerequisites-unmet'; readonly verdicts: readonly FormattedVerdict[] };

/**
 * Selects a lesson as the learner's current lesson, and begins it if the VMs meet its
 * prerequisites. To begin the lesson, this runs the lesson's setup scripts and records in the
 * learner's progress that the lesson has begun. If a prerequisite is not met, the lesson stays
 * selected, and the next `halab learn` command tries again.
 */
export async function beginLesson(
  context: LabContext,
  courseState: CourseState,
  lesson: Lesson,
): Promise<BeginLessonResult> {
  courseState.update((progress) => selectLesson(progress, lesson.id));
  // The prerequisites cannot be judged while another process runs a drill.
  await openSession(context.labName, context.emit);
  const verdicts = await prepareLessonEntry(context, lesson);
  if (verdicts.length > 0) return { status: 'prerequisites-unmet', verdicts };
  await prepareLessonOnFirstEntry(context, lesson);
  courseState.update((progress) => markLessonEntered(progress, lesson.id, new Date()));
  return { status: 'begun' };
}

/**
 * Ends any challenge before the learner enters a lesson, and returns the lesson's unmet entry
 * checks. A finished lesson is only being read again, so the challenge continues without checks.
 */
export async function prepareLessonEntry(
  context: LabContext,
  lesson: Lesson,
): Promise<readonly FormattedVerdict[]> {
  const session = await openSessionAllowingDrill(context.labName, context.emit, context);
  // The checks would fail on these VMs and suggest a reset, which discards the saved work.
  if (isInspecting(session.lab.state)) return [];
  const progress = session.progress();
  if (progress.challenge !== undefined) {
    if (unlocksDependents(getLessonStatus(session.course, progress, lesson.id))) return [];
    await endChallenge(context);
  }
  const conflict = describeConflict(session.course, progress, lesson);
  if (conflict !== null) return [formatVerdict(conflict, context.labName)];
  // A lesson's tasks may undo its own preconditions, for example by putting a node in standby.
  const isResumed =
    lesson.tasks.some(({ id }) => isTaskDone(progress, lesson.id, id)) &&
    hasChangedMachinesLast(session.course, progress, lesson);
  return isResumed ? [] : findUnmetEntryChecks(session, lesson, context.signal);
}

/** Returns a failed verdict if an optional lesson would begin on the cluster of another lesson. */
function describeConflict(course: Course, progress: Progress, lesson: Lesson): Verdict | null {
  const workedOn = course.lessons.filter(({ id }) =>
    ['started', 'done', 'skipped'].includes(getLessonStatus(course, progress, id)),
  );
  const other = listConflictingLessons(course, lesson, workedOn).at(-1);
  if (other === undefined || getLessonStatus(course, progress, lesson.id) !== 'open') return null;
  const expected = toProblem('The cluster has only what this optional lesson builds on');
  const text = `The cluster may hold the work of "${other.title}". A reset sets up the right cluster, and keeps your progress.`;
  return { ...failed(toProblem(text)), expected };
}

/**
 * Prepares the VMs when the learner opens a lesson for the first time. Runs the lesson's setup
 * scripts, then saves a checkpoint. If the checkpoint cannot be saved, this emits a note instead of
 * throwing, so that the learner can continue.
 * @throws HalabError if a setup script fails or the signal aborts.
 */
export async function prepareLessonOnFirstEntry(
  context: LabContext,
  lesson: Lesson,
): Promise<void> {
  const { course, progress } = await loadCourseState(readLab(context.labName), context.emit);
  if (getLessonStatus(course, progress(), lesson.id) !== 'open') return;
  await withSession(context, 'work-on-course', `starting "${lesson.title}"`, async (session) => {
    await runLessonStart(abortOn(session, context.signal), lesson, context.emit);
    await trySaveLessonStart(session, lesson, context.emit);
  });
}
