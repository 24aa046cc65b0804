import { withEventLog } from '../../lab/state/event-log.ts';
import { readLabOrStub } from '../../lab/state/lab.ts';
import { type Emit, printNotesToStderr } from '../../util/events.ts';
import { readAttemptFile } from '../attempts/attempt-file.ts';
import { getDiscardQuestion } from '../attempts/discard-question.ts';
import {
  checkRepair,
  chooseIncident,
  FAILOVER_TEST_WARNING,
  giveUp,
  type IncidentRequest,
  loadAttempt,
  revealHint,
  startIncident,
} from '../incidents/attempts.ts';
import {
  type AttemptView,
  buildAttemptView,
  listTickets,
  type TicketSummary,
} from '../incidents/views.ts';
import { createExamActions, type ExamActions } from './exam-actions.ts';

/**
 * What the learner is told about a check. `unknown` means that the repair could not be checked.
 * `unconfirmed` means that only the failover tests remain, and `message` then describes them.
 */
export type RepairResult =
  | { readonly status: 'passed' }
  | { readonly status: 'failed' | 'unknown' | 'unconfirmed'; readonly message: string };

/**
 * The operations on incidents that the guided CLI and the web UI share. No result reveals the cause
 * of an open incident.
 */
export interface IncidentActions {
  readonly labName: string;
  /** Returns a value that changes with the attempt, the exam or the progress. This is cheap. */
  readRevision(): string;
  listTickets(): Promise<readonly TicketSummary[]>;
  /** Returns the latest attempt, open or finished, or null if there is none. */
  readAttempt(): Promise<AttemptView | null>;
  /** Returns what to ask before `start`, or null if the learner has nothing to lose. */
  getDiscardQuestion(): string | null;
  /** Prepares an incident, and discards any open attempt and all checkpoints without asking. */
  start(request: IncidentRequest, emit: Emit, signal: AbortSignal): Promise<AttemptView>;
  revealHint(): Promise<AttemptView>;
  /**
   * Grades the repair. Without `mayDisturb`, the check stops before the failover tests, so that the
   * lab is not locked while the learner decides.
   */
  check(mayDisturb: boolean, emit: Emit, signal: AbortSignal): Promise<RepairResult>;
  giveUp(): Promise<AttemptView>;
  /** Exams use the same lab. */
  readonly exams: ExamActions;
}

class TestsNotConfirmed extends Error {}

/**
 * @param installMissing Whether starting an incident may install missing host packages.
 * @param onlyCourse Limits the incidents and exams to those of one course.
 */
export function createIncidentActions(
  labName: string,
  installMissing: boolean,
  onlyCourse?: string,
): IncidentActions {
  const readFile = () => readAttemptFile(readLabOrStub(labName), printNotesToStderr);
  return {
    labName,
    exams: createExamActions(labName, installMissing, onlyCourse),
    readRevision: () => JSON.stringify(readFile()),
    listTickets: () => listTickets(labName, printNotesToStderr, onlyCourse),
    readAttempt: async () =>
      readFile().attempt === null
        ? null
        : buildAttemptView(await loadAttempt(labName, printNotesToStderr)),
    getDiscardQuestion: () => getDiscardQuestion(labName, printNotesToStderr),
    async start(request, emit, signal) {
      const course = onlyCourse ?? request.course;
      const choice = await chooseIncident(labName, { ...request, course }, emit);
      const options = { emit: withEventLog(labName, emit), signal, installMissing };
      return buildAttemptView(await startIncident(labName, choice, options));
    },
    revealHint: async () => buildAttemptView(await revealHint(labName, printNotesToStderr)),
    async check(mayDisturb, emit, signal) {
      const confirmTests = async (): Promise<void> => {
        if (!mayDisturb) throw new TestsNotConfirmed();
      };
      try {
        const options = { emit: withEventLog(labName, emit), signal, confirmTests };
        const { grade } = await checkRepair(labName, options);
        // Copy the fields one by one, because the other fields of a grade reveal the cause.
        return grade.status === 'passed'
          ? { status: grade.status }
          : { status: grade.status, message: grade.message };
      } catch (error) {
        if (!(error instanceof TestsNotConfirmed)) throw error;
        return { status: 'unconfirmed', message: FAILOVER_TEST_WARNING };
      }
    },
    giveUp: async () => buildAttemptView(await giveUp(labName, printNotesToStderr)),
  };
}
