import { join } from 'node:path';
import { type HttpBindings, upgradeWebSocket } from '@hono/node-server';
import { serveStatic } from '@hono/node-server/serve-static';
import { type Context, Hono, type MiddlewareHandler } from 'hono';
import type { Logger } from 'pino';
import type { WebSocket } from 'ws';
import * as z from 'zod/mini';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { type ConnectionPool, markConnections } from '../../web/connection-pool.ts';
import {
  addSecurityHeaders,
  limitBodySize,
  limitRequestRate,
  servePageFiles,
} from '../../web/middleware.ts';
import { buildErrorView } from '../../web/views.ts';
import { commandSchema, createTextSchema } from '../commands.ts';
import type { CommandResponse } from '../protocol.ts';
import type { Role } from '../seat/protocol.ts';
import { planWork } from './assignments.ts';
import { writeAuditEntry } from './audit.ts';
import { loadAnswer } from './catalog.ts';
import type { Classroom, TakenSeat } from './classroom.ts';
import { findClientAddress, isTrustedProxy, type TrustedProxies } from './client-address.ts';
import { formatResultsCsv, listResults } from './export.ts';
import { createGateway, type DeskEnv, guardSocket } from './gateway.ts';
import { readBody, sendError } from './http.ts';
import { createOidcRoutes, type OidcSettings } from './oidc.ts';
import { isReplacingVms } from './queue.ts';
import { type Area, findSession, getSessionPath, requireSameOrigin } from './sessions.ts';
import { createSignInRoutes } from './sign-in.ts';
import { getLinks } from './state.ts';

const handSchema = z.object({ note: z.nullable(createTextSchema(0, 200)) });
const tabSchema = z.object({ machine: z.string().check(z.maxLength(63)), isSecond: z.boolean() });

export interface RouteDeps {
  readonly classroom: Classroom;
  readonly connections: ConnectionPool;
  /** The directory that contains the built page. */
  readonly pageDir: string;
  readonly oidc: OidcSettings | null;
  readonly trustedProxies: TrustedProxies;
  readonly log: Logger;
  onWrongCode(): void;
}

/** Creates the hub's web app. protocol.ts lists its routes. */
export function createHubApp(deps: RouteDeps): Hono {
  const { classroom, pageDir, oidc, log } = deps;
  const getClientAddress = (c: Context): string =>
    findClientAddress(deps.trustedProxies, getPeerAddress(c), c.req.header('x-forwarded-for'));
  const audit = (c: Context, entry: object): void =>
    writeAuditEntry({ address: getClientAddress(c), ...entry });
  const app = new Hono();
  app.use(addSecurityHeaders, requireSameOrigin);
  app.get('/healthz', (c) => c.text('ok'));
  app.get('/readyz', (c) =>
    classroom.hasSaveFailed ? c.text('The state cannot be saved.', 503) : c.text('ok'),
  );
  app.route(
    '/api/sign-in',
    createSignInRoutes({
      classroom,
      getClientAddress,
      hasOidc: oidc !== null,
      onWrongCode: deps.onWrongCode,
      audit,
    }),
  );
  if (oidc !== null) app.route('/', createOidcRoutes(oidc, { classroom, audit }, log));
  // The page is the same for everybody and holds no data, so it needs no authentication.
  const servePage = serveStatic({
    path: join(pageDir, 'index.html'),
    onFound: (_, c) => c.header('Cache-Control', 'no-cache'),
  });
  for (const path of [
    '/',
    '/desk/:secret/',
    '/projector/:secret/',
    '/board/:secret/',
    '/board/:secret/:role/:number/',
  ])
    app.get(path, servePage);
  app.get('/assets/*', servePageFiles(pageDir, ''));
  app.route('/desk/:secret/api', createLearnerRoutes(deps));
  app.route('/board/:secret', createInstructorRoutes(deps, audit));
  app.route('/projector/:secret', createProjectorRoutes(deps));
  app.onError((error, c) => {
    const isUserError = error instanceof HalabError && error.exitCode === ExitCode.usage;
    if (isUserError) return c.json({ error: buildErrorView(error) }, 400);
    log.error({ err: error }, 'request failed');
    // The details may name files of the host, and the reader may be a learner.
    return sendError(c, 500, 'The hub could not do that.', "The hub's log says why.");
  });
  return app;
}

const refuseAccess = (c: Context) =>
  sendError(c, 401, 'This browser is not signed in, or the seat has been removed.');

const getPeerAddress = (c: Context): string =>
  (c.env as HttpBindings).incoming.socket.remoteAddress ?? '';

const requireSession =
  (area: Area, getKey: () => string): MiddlewareHandler<DeskEnv> =>
  async (c, next) => {
    const session = findSession(c, area, getKey);
    if (session === null) return refuseAccess(c);
    c.set('session', session);
    return next();
  };

/** Upgrades a request to a WebSocket that follows the board or the projector view. */
const subscribeTo = (classroom: Classroom, page: 'board' | 'projector') =>
  upgradeWebSocket((c: Context<DeskEnv>) => ({
    onOpen(_, { raw }) {
      guardSocket(raw as WebSocket, c.var.session);
      classroom[page].subscribe(raw as WebSocket);
    },
  }));

/** Whoever has this link gets no protection for their connections, and so cannot use them all up. */
const createProjectorRoutes = ({ classroom }: RouteDeps): Hono<DeskEnv> =>
  new Hono<DeskEnv>()
    .use(requireSession('projector', () => classroom.state.projectorToken))
    .get('/api/session', (c) => c.json({}))
    .get('/api/class', subscribeTo(classroom, 'projector'));

function createLearnerRoutes({ classroom, connections, trustedProxies }: RouteDeps): Hono<DeskEnv> {
  const findSeat = (c: Context): TakenSeat | undefined =>
    classroom
      .listTakenSeats()
      .find(({ record }) =>
        c.req.path.startsWith(getSessionPath('desk', record.learner.sessionKey)),
      );
  const authenticate: MiddlewareHandler<DeskEnv> = async (c, next) => {
    const seat = findSeat(c);
    // The learner may be removed while a WebSocket is open.
    const session = findSession(c, 'desk', () => seat?.record.learner?.sessionKey);
    if (seat === undefined || session === null) return refuseAccess(c);
    c.set('seat', seat);
    c.set('session', session);
    c.set('role', 'learner');
    const { incoming, outgoing } = c.env as HttpBindings;
    // A proxy shares its connections among all learners, so only a request in progress counts.
    const isShared =
      c.req.header('upgrade') === undefined && isTrustedProxy(trustedProxies, getPeerAddress(c));
    if (!seat.quota.connections.take(isShared ? outgoing : incoming.socket))
      return c.text('You have too many connections to the classroom.', 429);
    return limitRequestRate(seat.quota.requests)(c, next);
  };
  const limitChanges: MiddlewareHandler<DeskEnv> = (c, next) =>
    limitRequestRate(c.var.seat.quota.changes)(c, next);
  return new Hono<DeskEnv>()
    .use(authenticate, markConnections(connections))
    .get('/session', (c) => c.json({}))
    .post('/hand', limitChanges, limitBodySize, async (c) => {
      const { note } = await readBody(c, handSchema, 'A note can have up to 200 characters.');
      classroom.setHand(c.var.seat, note);
      return c.json({});
    })
    .post('/resume', limitChanges, (c) => {
      classroom.resume(c.var.seat);
      return c.json({});
    })
    .post('/tab', limitBodySize, async (c) => {
      c.var.seat.tab = await readBody(c, tabSchema);
      classroom.requestUpdate();
      return c.json({});
    })
    .post('/sign-out', (c) => {
      classroom.signOut(c.var.seat);
      return c.json({});
    })
    .route('/', createGateway(classroom));
}

function createInstructorRoutes(
  { classroom, connections }: RouteDeps,
  audit: (c: Context, entry: object) => void,
): Hono<DeskEnv> {
  const { state } = classroom;
  const attach = (name: string) => ({ 'Content-Disposition': `attachment; filename="${name}"` });
  const deskPath = '/:role{watch|type}/:number/api';
  return new Hono<DeskEnv>()
    .use(requireSession('board', () => state.boardKey))
    .use(markConnections(connections))
    .get('/api/session', (c) => c.json({}))
    .get('/api/board', subscribeTo(classroom, 'board'))
    .post('/api/sign-out', (c) => {
      audit(c, { kind: 'sign-out' });
      classroom.signOut(null);
      return c.json({});
    })
    .post('/api/commands', limitBodySize, async (c) => {
      const command = await readBody(c, commandSchema);
      const seat = state.seats.find(({ id }) => 'seat' in command && id === command.seat);
      audit(c, { ...command, ...(seat && { seat: seat.number, learner: seat.learner?.name }) });
      const replacing = state.seats.filter(isReplacingVms);
      const hasChanged = classroom.runCommand(command);
      const interrupted = replacing.filter((record) => !isReplacingVms(record));
      const isSignedOut = command.kind === 'replace-link' && command.link === 'instructor';
      return c.json<CommandResponse>({
        hasChanged,
        interruptedSeats:
          command.kind === 'cancel' ? interrupted.map(({ number }) => number) : null,
        newLink: isSignedOut ? getLinks(state).instructor : null,
      });
    })
    .post('/api/answer', limitBodySize, async (c) => {
      const { seat } = await readBody(c, z.object({ seat: z.nullable(z.string()) }));
      const current = (seat === null ? state : state.seats.find(({ id }) => id === seat))?.current;
      const work = current && planWork(classroom.catalog, current, 0);
      if (work?.kind !== 'incident') return sendError(c, 400, 'No incident has been started.');
      return c.json({ markdown: await loadAnswer(state.course, work) });
    })
    .get('/results.csv', (c) => {
      audit(c, { kind: 'export' });
      const type = { 'Content-Type': 'text/csv; charset=utf-8' };
      return c.body(formatResultsCsv(state), 200, { ...type, ...attach('results.csv') });
    })
    .get('/results.json', (c) => {
      audit(c, { kind: 'export' });
      const results = { course: state.course, learners: listResults(state) };
      return c.json(results, 200, attach('results.json'));
    })
    .use(`${deskPath}/*`, async (c, next) => {
      const role = c.req.param('role') as Role;
      const number = Number(c.req.param('number'));
      const seat = classroom.listTakenSeats().find(({ record }) => record.number === number);
      if (seat === undefined) return refuseAccess(c);
      c.set('seat', seat);
      c.set('role', role);
      if (c.req.path.includes('/terminals/'))
        audit(c, { kind: role, seat: number, learner: seat.record.learner.name });
      return next();
    })
    .get(`${deskPath}/session`, (c) => c.json({}))
    .route(deskPath, createGateway(classroom));
}
