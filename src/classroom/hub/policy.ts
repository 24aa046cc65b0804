import type { ActionName } from '../../web/protocol.ts';
import type { Catalog } from '../protocol.ts';
import type { Role, Work } from '../seat/protocol.ts';
import { isWorkHandedIn } from './exams.ts';
import { hasAssignmentFailed, hasJob, isAssignedWork } from './queue.ts';
import type { SeatRecord } from './state.ts';

/** These would let a learner retake an exam. */
const INSTRUCTOR_ACTIONS: readonly ActionName[] = ['incident-start', 'exam-start'];
const REVIEW_ACTIONS: readonly ActionName[] = ['exam-answer', 'exam-inspect', 'exam-report'];

interface ActionRequest {
  readonly role: Role;
  readonly name: ActionName;
  /** The lesson that the action applies to, as the page has sent it. */
  readonly lesson: unknown;
}

interface Situation {
  readonly lessons: Catalog['lessons'];
  readonly lastLesson: string | null;
  readonly seat: SeatRecord;
}

/** Returns why the hub refuses an action of the desk, or null if it allows the action. */
export function explainRefusal(
  { role, name, lesson }: ActionRequest,
  { lessons, lastLesson, seat }: Situation,
): string | null {
  if (role !== 'learner') return 'Only the learner can use these buttons.';
  if (INSTRUCTOR_ACTIONS.includes(name)) return 'The instructor starts incidents and exams.';
  if (isWorkHandedIn(seat)) return 'Your work has been submitted. Wait until it has been graded.';
  // Otherwise a learner could rehearse a neighbour's tasks before their own clock starts.
  if (hasJob(seat, 'exam')) return 'Your exam begins soon. Wait until your lab is ready.';
  const [job] = seat.jobs;
  if (job?.isAdmitted && job.work.kind !== 'extend' && job.work.kind !== 'turn')
    return 'The instructor is running something on your seat. Wait until it has ended.';
  const isReviewOpen =
    seat.isReleased &&
    seat.learner?.activity?.kind === 'exam' &&
    seat.learner?.exam?.phase === 'finished';
  if (REVIEW_ACTIONS.includes(name) && !isReviewOpen)
    return 'The instructor has not released the reports yet.';
  if (name === 'reset' || name === 'exam-inspect') {
    if (hasAssignmentFailed(seat))
      return 'An earlier job on your seat has failed. Ask the instructor.';
    if (seat.jobs.some(({ work }) => isAssignedWork(work) || work.kind === 'inspect'))
      return 'Your seat is already waiting in the queue.';
    if (seat.learner?.activity?.kind !== (name === 'reset' ? 'lesson' : 'exam'))
      return 'Your seat runs another lab now. Reload the page.';
  }
  if (lastLesson === null || lesson === undefined) return null;
  const allowed = lessons.slice(0, lessons.findIndex(({ id }) => id === lastLesson) + 1);
  // A seat also accepts a lesson's number, so anything but an allowed id is refused.
  return allowed.some(({ id }) => id === lesson)
    ? null
    : `The instructor has opened the course only up to "${allowed.at(-1)?.title}".`;
}

/** The actions of the desk that replace the VMs, and the work that the hub queues in their place. */
export const queuedActions: Partial<Record<ActionName, Work['kind']>> = {
  reset: 'reset',
  'exam-inspect': 'inspect',
};
