import type { IncidentActions } from '../../app/actions/incident-actions.ts';
import { handInPart } from '../../app/exams/supervised.ts';

const WITHHELD_DEBRIEF = 'The cause appears here when the instructor releases the reports.';

/**
 * Adapts incidents and exams to a class, whose learners share the causes and the marking scheme.
 * @param isReleased Tells whether the instructor has released the reports.
 */
export const superviseIncidents = (
  incidents: IncidentActions,
  isReleased: () => boolean,
): IncidentActions => ({
  ...incidents,
  readRevision: () => `${incidents.readRevision()} ${isReleased()}`,
  async readAttempt() {
    const attempt = await incidents.readAttempt();
    if (attempt === null) return null;
    const { result } = attempt;
    const isWithheld = result?.outcome === 'given-up' && !isReleased();
    // The hub starts an incident by its id, which names the cause.
    return {
      ...attempt,
      startArgs: '',
      result: isWithheld ? { ...result, debrief: WITHHELD_DEBRIEF } : result,
    };
  },
  exams: {
    ...incidents.exams,
    async read() {
      // Releasing the cause of a later incident must not release the exam.
      if ((await incidents.readAttempt()) !== null) return null;
      const exam = await incidents.exams.read();
      return exam?.phase === 'finished' && !isReleased() ? null : exam;
    },
    // The hub sees that the clock has stopped, and queues the rest of the submission.
    submit: (part, emit) => handInPart(incidents.labName, part, emit),
  },
});
