import type { ActionName } from '../../web/protocol.ts';
import type { Catalog } from '../protocol.ts';
import type { Role } from '../seat/protocol.ts';

/** Actions that replace the VMs outside the queue. They would also let a learner retake an exam. */
const INSTRUCTOR_ACTIONS: readonly ActionName[] = ['incident-start', 'exam-start'];

interface ActionRequest {
  readonly role: Role;
  readonly name: ActionName;
  /** The lesson that the action applies to, as the page has sent it. */
  readonly lesson: unknown;
}

interface Situation {
  readonly lessons: Catalog['lessons'];
  readonly lastLesson: string | null;
  /** True while the seat runs a job of the hub. */
  readonly hasJob: boolean;
}

/** Returns why the hub does not pass an action of the desk on to the seat, or null if it does. */
export function explainRefusal(
  { role, name, lesson }: ActionRequest,
  { lessons, lastLesson, hasJob }: Situation,
): string | null {
  if (role !== 'learner') return 'Only the learner can use these buttons.';
  if (INSTRUCTOR_ACTIONS.includes(name)) return 'The instructor starts incidents and exams.';
  if (hasJob) return 'The instructor is running something on your seat. Wait until it has ended.';
  if (lastLesson === null || lesson === undefined) return null;
  const allowed = lessons.slice(0, lessons.findIndex(({ id }) => id === lastLesson) + 1);
  // A seat also accepts a lesson's number, so anything but an allowed id is refused.
  return allowed.some(({ id }) => id === lesson)
    ? null
    : `The instructor has opened the course only up to "${allowed.at(-1)?.title}".`;
}
