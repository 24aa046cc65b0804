import type { IncidentActions } from '../app/actions/incident-actions.ts';
import type { Broadcaster } from './broadcaster.ts';
import type { IncidentsView, ServerMessage } from './protocol.ts';
import { buildErrorView } from './views.ts';

/**
 * Returns a function that sends the incidents and exams to all pages if they have changed. Its
 * promise never rejects: the pages show the error, and the terminals stay usable.
 */
export function createIncidentPublisher(
  incidents: IncidentActions,
  broadcaster: Pick<Broadcaster<ServerMessage>, 'publish'>,
): () => Promise<void> {
  let publishedRevision: string | null = null;
  async function publishIfChanged(): Promise<void> {
    let view: IncidentsView = {
      tickets: [],
      exams: [],
      attempt: null,
      discardQuestion: null,
      exam: null,
      error: null,
    };
    try {
      const discardQuestion = incidents.getDiscardQuestion();
      const revision = `${incidents.readRevision()} ${discardQuestion}`;
      if (revision === publishedRevision) return;
      publishedRevision = revision;
      // Load the tickets first, so that the learner can replace an attempt that fails to load.
      view = { ...view, discardQuestion, tickets: await incidents.listTickets() };
      view = { ...view, exams: await incidents.exams.list() };
      view = {
        ...view,
        attempt: await incidents.readAttempt(),
        exam: await incidents.exams.read(),
      };
    } catch (error) {
      view = { ...view, error: buildErrorView(error) };
    }
    broadcaster.publish({ kind: 'incidents', incidents: view });
  }
  // Load one view at a time, so that an older one never replaces a newer one.
  let queue = Promise.resolve();
  return () => {
    queue = queue.then(publishIfChanged);
    return queue;
  };
}
