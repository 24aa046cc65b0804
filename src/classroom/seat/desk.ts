import { randomUUID } from 'node:crypto';
import type { IncidentActions } from '../../app/actions/incident-actions.ts';
import { readAttemptFile } from '../../app/attempts/attempt-file.ts';
import type { LabView } from '../../app/live/lab-view.ts';
import { readLab } from '../../lab/state/lab.ts';
import type { ActionBody } from '../../web/actions.ts';
import { createDesk, type Desk } from '../../web/desk.ts';
import { loadDeskOptions } from '../../web/open-desk.ts';
import type { ServeTerminal } from '../../web/terminal.ts';
import type { Mode, SeatSettings } from './labs.ts';
import type { Report, Role } from './protocol.ts';
import { reportCourse, reportExam, reportIncident } from './report.ts';
import { SharedTerminal } from './shared-terminal.ts';
import { superviseIncidents } from './supervision.ts';

/** The web UI of the lab that a seat is running. */
export interface SeatDesk extends Pick<Desk, 'api' | 'runner'> {
  readonly id: string;
  /** Summarises the learner's work. Returns null if the lab has neither an incident nor an exam. */
  readReport(): Promise<Report | null>;
  /** Stops the running action, and ends the terminals. */
  close(): Promise<void>;
}

interface SeatHooks {
  readonly waitForTurn: ActionBody<void>;
  isReleased(): boolean;
  /** Called if the lab can no longer be watched. */
  onError(error: unknown): void;
}

/**
 * Opens the desk of one of a seat's labs.
 * @throws HalabError if the lab does not exist or its course is invalid.
 */
export async function openSeatDesk(
  { labNames, deps, course }: SeatSettings,
  mode: Mode,
  { waitForTurn, isReleased, onError }: SeatHooks,
): Promise<SeatDesk> {
  // The seat's limits and images fit only the VMs of its own course.
  const options = await loadDeskOptions(labNames[mode], false, deps, course);
  const { courseState, incidents, watcher } = options;
  const closing = new AbortController();
  const watching = watcher.watch(closing.signal).catch(onError);
  const desk = createDesk(
    { ...options, waitForTurn, incidents: incidents && superviseIncidents(incidents, isReleased) },
    shareTerminals(closing.signal),
  );
  const readAttempt = incidents && createAttemptReader(incidents);
  return {
    id: randomUUID(),
    api: desk.api,
    runner: desk.runner,
    readReport: async () =>
      readAttempt === undefined
        ? reportCourse(courseState.course, courseState.progress(), watcher.getView())
        : readAttempt(watcher.getView()),
    async close() {
      await desk.stop(null);
      closing.abort();
      await watching;
    },
  };
}

/** Connects all pages to the same first or second shell on each VM, until the signal aborts. */
function shareTerminals(signal: AbortSignal): ServeTerminal {
  const terminals = new Map<string, SharedTerminal>();
  return async (socket, { target, size, bucket, query }) => {
    const key = `${target.machine} ${query.second === 'true'}`;
    const terminal = terminals.get(key) ?? new SharedTerminal(target, size, signal);
    terminals.set(key, terminal);
    terminal.attach(socket, query.role as Role, size, bucket);
    await new Promise((resolve) => socket.once('close', resolve));
  };
}

/** Loading an attempt parses the course's files, so it is repeated only after a change. */
function createAttemptReader(incidents: IncidentActions) {
  const load = async () => ({
    revision: incidents.readRevision(),
    attempt: await incidents.readAttempt(),
    exam: readAttemptFile(readLab(incidents.labName), () => {}).exam ?? null,
  });
  let loaded: Awaited<ReturnType<typeof load>> | null = null;
  return async (view: LabView): Promise<Report | null> => {
    if (loaded?.revision !== incidents.readRevision()) loaded = await load();
    const { attempt, exam } = loaded;
    // Starting an exam discards the attempt at an incident, but not the other way round.
    return attempt === null ? exam && reportExam(exam, view) : reportIncident(attempt, view);
  };
}
