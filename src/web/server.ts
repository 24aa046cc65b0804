import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type HttpBindings, upgradeWebSocket } from '@hono/node-server';
import { serveStatic } from '@hono/node-server/serve-static';
import { Hono, type MiddlewareHandler } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { secureHeaders } from 'hono/secure-headers';
import { type WebSocket, WebSocketServer } from 'ws';
import type { IncidentActions } from '../app/incident-actions.ts';
import type { LabActions } from '../app/lab-actions.ts';
import type { LabView } from '../app/live/lab-view.ts';
import type { Watcher } from '../app/live/leader-election.ts';
import { messages } from '../app/live/messages.ts';
import type { CourseState } from '../app/session/course-state.ts';
import type { Lab } from '../lab/lab.ts';
import type { Shell } from '../lab/machine.ts';
import { HalabError } from '../util/errors.ts';
import { wasStartedByNpm } from '../util/halab-command.ts';
import { formatUrlHost } from '../util/local-addresses.ts';
import { ActionRunner, isActionName, ServerBusyError } from './actions.ts';
import { createAuthMiddleware, getBasePath } from './auth.ts';
import { Broadcaster } from './broadcaster.ts';
import { ConnectionPool } from './connection-pool.ts';
import { createIncidentPublisher } from './incident-publisher.ts';
import { listen } from './listen.ts';
import type { ListenAddress } from './listen-address.ts';
import { enforceRateLimit, type RateLimit, TokenBucket } from './rate-limit.ts';
import { parseTerminalSize, Terminal } from './terminal.ts';
import { buildCourseView, buildErrorView, buildLessonView } from './views.ts';

/** Size limits for an HTTP request body and a WebSocket message. */
const MAX_BODY_BYTES = 16 * 1024;
const MAX_MESSAGE_BYTES = 1024 * 1024;
/**
 * Limits on TCP connections, event subscribers and terminals per VM. By default, sshd allows ten
 * sessions per connection.
 */
const MAX_CONNECTIONS = 100;
const MAX_PAGES = 20;
const MAX_TERMINALS_PER_VM = 8;
/**
 * Rate limit for all authenticated requests together, including WebSocket upgrades. Loading a page
 * takes about ten requests, and all pages may reload at once.
 */
export const REQUEST_RATE_LIMIT: RateLimit = { burst: 300, perSecond: 20 };
/**
 * Rate limit per WebSocket. A held key sends 30 messages per second, a mouse one per frame, and a
 * paste is a single message.
 */
export const MESSAGE_RATE_LIMIT: RateLimit = { burst: 5000, perSecond: 1000 };
/** How often to check for changes made by other processes. */
const REFRESH_INTERVAL_MS = 1000;
/** How long to wait after a change before publishing it, so that bursts are sent together. */
const DEBOUNCE_MS = 100;

interface WebServerOptions {
  readonly lab: Lab;
  readonly courseState: CourseState;
  /** Present in a lab for incidents, whose page shows them instead of the course. */
  readonly incidents?: IncidentActions | undefined;
  /** A watcher that is already running. */
  readonly watcher: Watcher;
  readonly shell: Shell;
  /** Returns the lab's actions. Called for each request, because the lab may have changed. */
  getActions(): Promise<LabActions>;
  /** The directory that contains the built page. */
  readonly pageDir: string;
  readonly listenAddress: ListenAddress;
  /** The clock for rate limiting, in milliseconds. Tests replace it. */
  readonly clock?: (() => number) | undefined;
}

/** A running web UI server. */
export interface WebServer {
  /** The URL to open, including the token. */
  readonly url: string;
  /** Returns the title of the running action, or null if the server is idle. */
  getRunningAction(): string | null;
  /**
   * Stops the running action, waits for it, notifies the pages and closes all connections.
   * @param error The cause of the shutdown, or null if the user requested it.
   */
  close(error: unknown): Promise<void>;
}

/**
 * Starts the web UI server for a lab, with a new random access token.
 * @throws HalabError if the address or port is unavailable.
 */
export async function startWebServer(options: WebServerOptions): Promise<WebServer> {
  const { address, pem } = options.listenAddress;
  const scheme = pem === null ? 'http' : 'https';
  const host = formatUrlHost(address);
  const broadcaster = new Broadcaster();
  const { incidents, courseState } = options;
  const publishProgress =
    incidents === undefined
      ? createCoursePublisher(courseState, broadcaster)
      : createIncidentPublisher(incidents, broadcaster);
  const runner = new ActionRunner({
    incidents,
    getActions: options.getActions,
    onProgress: (action) => broadcaster.publish({ kind: 'action', action }),
  });
  const token = randomBytes(32).toString('base64url');
  const auth = createAuthMiddleware(token, options.lab.state.name, {
    scheme,
    hosts: pem === null ? [host, 'localhost'] : [host],
  });
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES });
  const connections = new ConnectionPool(MAX_CONNECTIONS);
  const app = createApp(options, {
    auth,
    basePath: getBasePath(token),
    connections,
    broadcaster,
    runner,
    publishProgress,
  });
  const server = await listen(options.lab.state.name, options.listenAddress, app, sockets);
  server.on('connection', (socket) => connections.add(socket));
  const stopPublishing = startPublishing(options.watcher, broadcaster, publishProgress);
  const { port: boundPort } = server.address() as AddressInfo;
  return {
    url: `${scheme}://${host}:${boundPort}/?token=${token}`,
    getRunningAction: () => runner.runningTitle,
    async close(error) {
      await runner.stop();
      stopPublishing();
      broadcaster.publishFinal({
        kind: 'shutdown',
        error: error === null ? null : buildErrorView(error),
      });
      const closed = once(server, 'close');
      server.close();
      server.closeIdleConnections();
      for (const socket of sockets.clients) socket.close(1001);
      const forceCloseTimer = setTimeout(() => connections.destroy(), 1000);
      await closed;
      clearTimeout(forceCloseTimer);
    },
  };
}

interface AppDeps {
  /** The middleware that rejects unauthenticated requests. */
  readonly auth: MiddlewareHandler;
  /** The secret prefix of all routes. */
  readonly basePath: string;
  readonly connections: ConnectionPool;
  readonly broadcaster: Broadcaster;
  readonly runner: ActionRunner;
  /** Sends the learner's progress in the course or the incidents, if it has changed. */
  readonly publishProgress: () => Promise<void> | void;
}

/**
 * Builds the Hono app: security headers, authentication, rate limiting, API routes and static
 * files.
 */
function createApp(
  options: WebServerOptions,
  { auth, basePath, connections, broadcaster, runner, publishProgress }: AppDeps,
): Hono {
  const { lab, pageDir, shell, watcher, clock } = options;
  const requests = new TokenBucket(REQUEST_RATE_LIMIT, clock);
  const app = new Hono();
  app.use(
    secureHeaders({
      contentSecurityPolicy: {
        defaultSrc: ["'none'"],
        scriptSrc: ["'self'"],
        // xterm.js creates style elements.
        styleSrc: ["'self'", "'unsafe-inline'"],
        imgSrc: ["'self'", 'data:', 'blob:'],
        fontSrc: ["'self'"],
        connectSrc: ["'self'"],
        baseUri: ["'none'"],
        formAction: ["'none'"],
        frameAncestors: ["'none'"],
      },
      xFrameOptions: 'DENY',
      // Links in lessons must not leak the secret base path.
      referrerPolicy: 'no-referrer',
      strictTransportSecurity: false,
    }),
    auth,
    (c, next) => {
      connections.markAuthenticated((c.env as HttpBindings).incoming.socket);
      return next();
    },
    // Rate-limit after authentication. An unauthenticated client can have the same address as the
    // user, and must not be able to use up the user's quota.
    async (c, next) =>
      requests.take()
        ? next()
        : c.text('Too many requests. Try again in a second.', 429, { 'Retry-After': '1' }),
  );

  app.get(
    `${basePath}/api/events`,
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

  const terminalCounts = new Map(lab.machines.map(({ name }) => [name, 0]));
  app.get(
    `${basePath}/api/terminals/:machine`,
    async (c, next) => {
      const count = terminalCounts.get(c.req.param('machine'));
      if (count === undefined) return c.text('This lab has no VM with that name.', 404);
      return count < MAX_TERMINALS_PER_VM
        ? next()
        : c.text('Too many terminals are open on this VM. Close one and try again.', 503);
    },
    upgradeWebSocket((c) => ({
      onOpen(_, { raw }) {
        const machine = c.req.param('machine') as string;
        const count = (delta: number) =>
          terminalCounts.set(machine, (terminalCounts.get(machine) ?? 0) + delta);
        const getUnavailableReason = () => explainUnavailableShell(watcher.getView(), machine);
        const size = parseTerminalSize(c.req.query('columns'), c.req.query('rows'));
        count(1);
        const target = { lab, machine, shell, getUnavailableReason };
        const bucket = new TokenBucket(MESSAGE_RATE_LIMIT, clock);
        const terminal = new Terminal(raw as WebSocket, target, size, bucket);
        void terminal.serve().finally(() => count(-1));
      },
    })),
  );

  app.post(
    `${basePath}/api/actions/:name`,
    bodyLimit({
      maxSize: MAX_BODY_BYTES,
      onError: (c) => c.text('The request body is too large.', 413),
    }),
    async (c) => {
      const actionName = c.req.param('name');
      if (!isActionName(actionName)) return c.notFound();
      const response = await runner.run(actionName, await c.req.json().catch(() => null));
      // Otherwise the page would enable its buttons again while it still shows the old state.
      await publishProgress();
      return c.json(response);
    },
  );
  app.onError((error, c) => {
    const isKnown = error instanceof HalabError;
    if (!isKnown) console.error(error);
    return c.json(
      { error: buildErrorView(error) },
      error instanceof ServerBusyError ? 409 : isKnown ? 400 : 500,
    );
  });

  app.get(
    `${basePath}/*`,
    serveStatic({
      root: pageDir,
      rewriteRequestPath: (requestPath) => requestPath.slice(basePath.length),
      onFound(file, c) {
        // Vite puts a content hash in the names of these files.
        const isImmutable = file.includes('/assets/');
        c.header(
          'Cache-Control',
          isImmutable ? 'private, max-age=31536000, immutable' : 'no-cache',
        );
      },
    }),
  );
  return app;
}

/**
 * Returns a message that explains why the page cannot open a shell on a VM, such as "node1 is off."
 * Returns null if a shell can be opened. Returns an empty string if the VM's state is not known
 * yet.
 */
function explainUnavailableShell(
  { pausedReason, machines, drill, faults, steps, lab }: LabView,
  name: string,
): string | null {
  if (pausedReason !== null) return pausedReason;
  const power = machines.find((machine) => machine.name === name)?.power ?? null;
  // The power state is unknown while halab starts a VM. Replace the outdated "is off" message.
  if (power === null) return steps.length === 0 ? '' : messages.noShellReason.busy;
  if (power === 'off' && drill === null && faults.length === 0)
    return messages.noShellReason.shutDown(name, lab);
  return power === 'on' ? null : messages.noShellReason[power](name);
}

/** Returns a function that sends the course and its lessons if the progress has changed. */
function createCoursePublisher(courseState: CourseState, broadcaster: Broadcaster): () => void {
  const { course } = courseState;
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
  broadcaster: Broadcaster,
  publishProgress: AppDeps['publishProgress'],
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
  broadcaster.publish({ kind: 'launch', isStartedByNpm: wasStartedByNpm() });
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
