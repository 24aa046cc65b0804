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
import type { Role } from '../seat/protocol.ts';
import type { Classroom, TakenSeat } from './classroom.ts';
import { formatResultsCsv, listResults } from './export.ts';
import { createGateway, type DeskEnv, keepAlive } from './gateway.ts';
import { readBody, sendError } from './http.ts';
import { getSessionPath, hasSession, requireSameOrigin } from './sessions.ts';
import { createSignInRoutes } from './sign-in.ts';

const handSchema = z.object({ note: z.nullable(createTextSchema(0, 200)) });

export interface RouteDeps {
  readonly classroom: Classroom;
  readonly connections: ConnectionPool;
  /** The directory that contains the built page. */
  readonly pageDir: string;
  /** The routes for OpenID Connect, or null if it is not configured. */
  readonly oidc: Hono | null;
  /** True if a proxy passes each client's address in `X-Forwarded-For`. */
  readonly isBehindProxy: boolean;
  readonly log: Logger;
  /** Records an action of the instructor. If that throws, the action does not take place. */
  audit(entry: Readonly<Record<string, unknown>>): void;
  onWrongCode(): void;
}

/** Creates the hub's web app. protocol.ts lists its routes. */
export function createHubApp(deps: RouteDeps): Hono {
  const { classroom, pageDir, oidc, log } = deps;
  const getClientAddress = (c: Context): string =>
    // A client can forge all entries but the last one, which the proxy has added.
    (deps.isBehindProxy && c.req.header('x-forwarded-for')?.split(',').at(-1)?.trim()) ||
    ((c.env as HttpBindings).incoming.socket.remoteAddress ?? '');
  const audit = (c: Context, entry: object): void =>
    deps.audit({ address: getClientAddress(c), ...entry });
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
      onInstructorSignIn: (c) => audit(c, { kind: 'sign-in' }),
    }),
  );
  if (oidc !== null) app.route('/', oidc);
  // The page is the same for everybody and holds no data, so it needs no authentication.
  const servePage = serveStatic({
    path: join(pageDir, 'index.html'),
    onFound: (_, c) => c.header('Cache-Control', 'no-cache'),
  });
  for (const path of ['/', '/desk/:secret/', '/board/:secret/', '/board/:secret/:role/:number/'])
    app.get(path, servePage);
  app.get('/assets/*', servePageFiles(pageDir, ''));
  app.route('/desk/:secret/api', createLearnerRoutes(deps));
  app.route('/board/:secret', createInstructorRoutes(deps, audit));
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

function createLearnerRoutes({ classroom, connections }: RouteDeps): Hono<DeskEnv> {
  const findSeat = (c: Context): TakenSeat | undefined =>
    classroom
      .listTakenSeats()
      .find(({ record: { learner } }) =>
        c.req.path.startsWith(`${getSessionPath('desk', learner.token)}/`),
      );
  const authenticate: MiddlewareHandler<DeskEnv> = async (c, next) => {
    const seat = findSeat(c);
    if (seat === undefined || !hasSession(c, seat.record.learner.token)) return refuseAccess(c);
    c.set('seat', seat);
    c.set('role', 'learner');
    if (!seat.quota.connections.take((c.env as HttpBindings).incoming.socket))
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
    .route('/', createGateway(classroom));
}

function createInstructorRoutes(
  { classroom, connections }: RouteDeps,
  audit: (c: Context, entry: object) => void,
): Hono<DeskEnv> {
  const { state } = classroom;
  const attach = (name: string) => ({ 'Content-Disposition': `attachment; filename="${name}"` });
  const isInstructor = (c: Context): boolean =>
    hasSession(c, state.instructorToken) &&
    c.req.path.startsWith(`${getSessionPath('board', state.instructorToken)}/`);
  const deskPath = '/:role{watch|type}/:number/api';
  return new Hono<DeskEnv>()
    .use(async (c, next) => (isInstructor(c) ? next() : refuseAccess(c)))
    .use(markConnections(connections))
    .get('/api/session', (c) => c.json({}))
    .get(
      '/api/board',
      upgradeWebSocket(() => ({
        onOpen(_, { raw }) {
          keepAlive(raw as WebSocket);
          classroom.board.subscribe(raw as WebSocket);
        },
      })),
    )
    .post('/api/commands', limitBodySize, async (c) => {
      const command = await readBody(c, commandSchema);
      const names = classroom
        .listTakenSeats()
        .filter(({ record }) => 'seat' in command && record.number === command.seat)
        .map(({ record }) => record.learner.name);
      audit(c, { ...command, learner: names[0] });
      classroom.runCommand(command);
      return c.json({});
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
