import { upgradeWebSocket } from '@hono/node-server';
import { Hono } from 'hono';
import type { WebSocket } from 'ws';
import type { IncidentActions } from '../app/actions/incident-actions.ts';
import type { LabActions } from '../app/actions/lab-actions.ts';
import type { CourseState } from '../app/course/course-state.ts';
import type { LabView } from '../app/live/lab-view.ts';
import type { Watcher } from '../app/live/leader-election.ts';
import { messages } from '../app/live/messages.ts';
import { loadGlossary } from '../course/load/glossary.ts';
import { getCourseDir } from '../course/model/courses.ts';
import type { Lab } from '../lab/state/lab.ts';
import type { Shell } from '../lab/state/machine.ts';
import { HalabError } from '../util/errors.ts';
import { type ActionBody, ActionRunner, ServerBusyError } from './actions.ts';
import { Broadcaster } from './broadcaster.ts';
import { createIncidentPublisher } from './incident-publisher.ts';
import { limitBodySize } from './middleware.ts';
import type { ServerMessage } from './protocol.ts';
import { enforceRateLimit, MESSAGE_RATE_LIMIT, TokenBucket } from './rate-limit.ts';
import { isActionName } from './requests.ts';
import { parseTerminalSize, type ServeTerminal } from './terminal.ts';
import { buildCourseView, buildErrorView, buildLessonView, buildTermView } from './views.ts';

/**
 * Limits on event subscribers and terminals per VM. By default, sshd allows ten sessions per
 * connection.
 */
const MAX_PAGES = 20;
const MAX_TERMINALS_PER_VM = 8;
/** How often to check for changes made by other processes. */
const REFRESH_INTERVAL_MS = 1000;
/** How long to wait after a change before publishing it, so that bursts are sent together. */
const DEBOUNCE_MS = 100;

export interface DeskOptions {
  readonly lab: Lab;
  readonly courseState: CourseState;
  /** Present in a lab for incidents, whose page shows them instead of the course. */
  readonly incidents?: IncidentActions | undefined;
  /** A watcher that is already running. */
  readonly watcher: Watcher;
  readonly shell: Shell;
  /** Returns the lab's actions. Called for each request, because the lab may have changed. */
  getActions(): Promise<LabActions>;
  /** Present in a classroom, where heavy actions wait in the hub's queue. */
  readonly waitForTurn?: ActionBody<void>;
  /** The clock for rate limiting, in milliseconds. Tests replace it. */
  readonly clock?: (() => number) | undefined;
}

/** The API that the page of one lab uses. The server that mounts it must authenticate requests. */
export interface Desk {
  /** The routes below `api/` that protocol.ts describes. */
  readonly api: Hono;
  readonly runner: ActionRunner;
  /**
   * Stops the running action, waits for it, and notifies the pages.
   * @param error The cause of the shutdown, or null if the user requested it.
   */
  stop(error: unknown): Promise<void>;
}

/** Sends the learner's progress in the course or the incidents, if it has changed. */
type PublishProgress = () => Promise<void> | void;

/** Each lesson is a topic of its own, so that a change in one does not resend the others. */
const getTopic = (message: ServerMessage): string =>
  message.kind === 'lesson' ? `lesson ${message.lesson.id}` : message.kind;

/** Creates the API of a lab's web UI, and starts to publish the lab's state. */
export function createDesk(options: DeskOptions, serveTerminal: ServeTerminal): Desk {
  const broadcaster = new Broadcaster(getTopic);
  const { incidents, courseState } = options;
  const publishProgress =
    incidents === undefined
      ? createCoursePublisher(courseState, broadcaster)
      : createIncidentPublisher(incidents, broadcaster);
  const runner = new ActionRunner({
    incidents,
    getActions: options.getActions,
    waitForTurn: options.waitForTurn,
    onProgress: (action) => broadcaster.publish({ kind: 'action', action }),
  });
  const api = new Hono();
  addEventRoute(api, options, broadcaster);
  addTerminalRoute(api, options, serveTerminal);
  addActionRoute(api, runner, publishProgress);
  const stopPublishing = startPublishing(options.watcher, broadcaster, publishProgress);
  return {
    api,
    runner,
    async stop(error) {
      await runner.stop();
      stopPublishing();
      broadcaster.publishFinal({
        kind: 'shutdown',
        error: error === null ? null : buildErrorView(error),
      });
    },
  };
}

function addEventRoute(api: Hono, { clock }: DeskOptions, broadcaster: Broadcaster<ServerMessage>) {
  api.get(
    '/events',
    async (c, next) =>
      broadcaster.size < MAX_PAGES
        ? next()
        : c.text(
            'Too many browser tabs are connected to halab. Close one and reload this page.',
            503,
          ),
    upgradeWebSocket(() => ({
      onOpen(_, { raw }) {
        enforceRateLimit(new TokenBucket(MESSAGE_RATE_LIMIT, clock), raw as WebSocket);
        broadcaster.subscribe(raw as WebSocket);
      },
    })),
  );
}

function addTerminalRoute(api: Hono, options: DeskOptions, serveTerminal: ServeTerminal): void {
  const { lab, shell, watcher, clock } = options;
  const terminalCounts = new Map<string, number>();
  api.get(
    '/terminals/:machine',
    async (c, next) => {
      const machine = c.req.param('machine');
      // Use the view, because an incident of another course replaces the machines.
      if (!watcher.getView().machines.some(({ name }) => name === machine))
        return c.text('This lab has no VM with that name.', 404);
      return (terminalCounts.get(machine) ?? 0) < MAX_TERMINALS_PER_VM
        ? next()
        : c.text('Too many terminals are open on this VM. Close one and try again.', 503);
    },
    upgradeWebSocket((c) => {
      // The route's parameters are gone by the time that the socket opens.
      const machine = c.req.param('machine') as string;
      return {
        onOpen(_, { raw }) {
          const count = (delta: number) =>
            terminalCounts.set(machine, (terminalCounts.get(machine) ?? 0) + delta);
          const getUnavailableReason = () => explainUnavailableShell(watcher.getView(), machine);
          const size = parseTerminalSize(c.req.query('columns'), c.req.query('rows'));
          count(1);
          const target = { lab, machine, shell, getUnavailableReason };
          const bucket = new TokenBucket(MESSAGE_RATE_LIMIT, clock);
          const request = { target, size, bucket, query: c.req.query() };
          void serveTerminal(raw as WebSocket, request).finally(() => count(-1));
        },
      };
    }),
  );
}

function addActionRoute(api: Hono, runner: ActionRunner, publishProgress: PublishProgress): void {
  api.post('/actions/:name', limitBodySize, async (c) => {
    const actionName = c.req.param('name');
    if (!isActionName(actionName)) return c.notFound();
    const response = await runner.run(actionName, await c.req.json().catch(() => null));
    // Otherwise the page would enable its buttons again while it still shows the old state.
    await publishProgress();
    return c.json(response);
  });
  api.onError((error, c) => {
    const isKnown = error instanceof HalabError;
    if (!isKnown) console.error(error);
    return c.json(
      { error: buildErrorView(error) },
      error instanceof ServerBusyError ? 409 : isKnown ? 400 : 500,
    );
  });
}

/**
 * Returns a message that explains why the page cannot open a shell on a VM, such as "node1 is off."
 * Returns null if a shell can be opened. Returns an empty string if the VM's state is not known
 * yet.
 */
function explainUnavailableShell(
  { pausedReason, machines, steps }: LabView,
  name: string,
): string | null {
  if (pausedReason !== null) return pausedReason;
  const power = machines.find((machine) => machine.name === name)?.power ?? null;
  // The power state is unknown while halab starts a VM. Replace the outdated "is off" message.
  if (power === null) return steps.length === 0 ? '' : messages.noShellReason.busy;
  return power === 'on' ? null : messages.noShellReason[power](name);
}

/** Returns a function that sends the course and its lessons if the progress has changed. */
function createCoursePublisher(
  courseState: CourseState,
  broadcaster: Broadcaster<ServerMessage>,
): () => void {
  const { course, lab } = courseState;
  const lessonIds = course.lessons.map(({ id }) => id);
  const glossary = loadGlossary(getCourseDir(lab.state.course), lessonIds, lab.variables);
  broadcaster.publish({ kind: 'glossary', terms: glossary.map(buildTermView) });
  let lastProgressJson = '';
  return () => {
    const progress = courseState.progress();
    const progressJson = JSON.stringify(progress);
    if (progressJson === lastProgressJson) return;
    lastProgressJson = progressJson;
    broadcaster.publish({ kind: 'course', course: buildCourseView(course, progress) });
    for (const lesson of course.lessons)
      broadcaster.publish({ kind: 'lesson', lesson: buildLessonView(course, lesson, progress) });
  };
}

/**
 * Sends the lab's status and the learner's progress to all connected browser tabs whenever that
 * data changes.
 * @returns A function that stops the updates.
 */
function startPublishing(
  watcher: Watcher,
  broadcaster: Broadcaster<ServerMessage>,
  publishProgress: PublishProgress,
): () => void {
  const publish = (): void => {
    const view = watcher.getView();
    // Leave the timestamps out of the comparison, so that they alone do not trigger a message.
    broadcaster.publish(
      { kind: 'lab', lab: view },
      { ...view, at: null, nextPollAt: view.nextPollAt !== null },
    );
    void publishProgress();
  };
  broadcaster.publish({ kind: 'action', action: null });
  publish();
  const timer = setInterval(publish, REFRESH_INTERVAL_MS);
  let debounceTimer: NodeJS.Timeout | undefined;
  watcher.onChange = () => {
    debounceTimer ??= setTimeout(() => {
      debounceTimer = undefined;
      publish();
    }, DEBOUNCE_MS);
  };
  return () => {
    watcher.onChange = () => {};
    clearInterval(timer);
    clearTimeout(debounceTimer);
  };
}
