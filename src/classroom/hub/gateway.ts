import { upgradeWebSocket } from '@hono/node-server';
import { type Context, Hono } from 'hono';
import type { WebSocket } from 'ws';
import * as z from 'zod/mini';
import { onAbort } from '../../util/interruption.ts';
import { limitBodySize } from '../../web/middleware.ts';
import { enforceRateLimit, MESSAGE_RATE_LIMIT, TokenBucket } from '../../web/rate-limit.ts';
import { isActionName } from '../../web/requests.ts';
import { parseTerminalSize } from '../../web/terminal.ts';
import { type Role, workSchema } from '../seat/protocol.ts';
import { findNamed } from './catalog.ts';
import type { Classroom, TakenSeat } from './classroom.ts';
import { isWorkHandedIn } from './exams.ts';
import { readBody, sendError } from './http.ts';
import { explainRefusal, queuedActions } from './policy.ts';
import { hasJob } from './queue.ts';
import type { Session } from './sessions.ts';

// All seats share the hub's origin in the browser, so the gateway is not a transparent proxy. It
// passes on WebSocket messages and parsed JSON. No header, page or script of a seat gets through.

/** The gateway stops reading from one side while the other has this much left to send. */
const MAX_BUFFERED_BYTES = 64 * 1024;
/** How far a seat may be ahead of its byte limit and still get a new socket. */
const MAX_DEBT_MS = 2000;
/** A terminal that is flooded with small writes stays well below this rate. */
const SEAT_MESSAGE_RATE_LIMIT = { burst: 20_000, perSecond: 2000 };
/** A page that does not answer a ping within this time has gone. Pings also keep proxies open. */
const PING_INTERVAL_MS = 20_000;
/** A WebSocket closes this soon after its sign-in has ended. */
const SESSION_CHECK_INTERVAL_MS = 1000;

/** The variables that the authentication sets for a request to a desk. */
export interface DeskEnv {
  Variables: { seat: TakenSeat; role: Role; session: Session };
}

/** Creates the routes below a desk's `api/`. */
export function createGateway(classroom: Classroom): Hono<DeskEnv> {
  return new Hono<DeskEnv>()
    .get(
      '/seat',
      acceptSocket(classroom, (page, c) => c.var.seat.views.subscribe(page)),
    )
    .get(
      '/events',
      acceptSocket(classroom, (page, c) => relay(page, c.var.seat, '/events', () => false)),
    )
    .get(
      '/terminals/:machine{[a-z0-9-]+}',
      acceptSocket(classroom, (page, c, { machine }) => {
        const { seat, role, session } = c.var;
        const { columns, rows } = parseTerminalSize(c.req.query('columns'), c.req.query('rows'));
        const isSecond = c.req.query('second') === 'true';
        const path = `/terminals/${machine}?columns=${columns}&rows=${rows}&role=${role}&second=${isSecond}`;
        relay(page, seat, path, (isKeyboardInput) => {
          const mayType =
            role !== 'watch' &&
            session.isValid() &&
            !isWorkHandedIn(seat.record) &&
            !hasJob(seat.record, 'exam');
          if (isKeyboardInput && !mayType) return false;
          if (isKeyboardInput) seat.usedAtMs = Date.now();
          return true;
        });
      }),
    )
    .post('/actions/:name', limitBodySize, (c) => forwardAction(classroom, c));
}

/** Upgrades a request to a WebSocket that is counted, rate-limited and closed with its seat. */
function acceptSocket(
  classroom: Classroom,
  serve: (page: WebSocket, c: Context<DeskEnv>, params: Record<string, string>) => void,
) {
  return upgradeWebSocket((c: Context<DeskEnv>) => {
    // The route's parameters are gone by the time that the socket opens.
    const params = c.req.param();
    return {
      onOpen(_, { raw }) {
        const page = raw as WebSocket;
        const { seat, role } = c.var;
        if (role === 'learner' && !seat.quota.takeSocket(c.req.path.replace(/^.*?\/api/, ''), page))
          return page.terminate();
        seat.sockets[role] += 1;
        classroom.requestUpdate();
        const stopListening = onAbort(seat.removed, () => page.terminate());
        page.once('close', () => {
          seat.sockets[role] -= 1;
          classroom.requestUpdate();
          stopListening();
        });
        guardSocket(page, c.var.session);
        serve(page, c, params);
      },
    };
  });
}

/** Closes a page's socket if the page floods it, stops answering pings or loses its sign-in. */
export function guardSocket(page: WebSocket, session: Session): void {
  enforceRateLimit(new TokenBucket(MESSAGE_RATE_LIMIT), page);
  let hasAnswered = true;
  page.on('pong', () => {
    hasAnswered = true;
  });
  const timer = setInterval(() => {
    if (!hasAnswered) return page.terminate();
    hasAnswered = false;
    page.ping();
  }, PING_INTERVAL_MS);
  const sessionTimer = setInterval(
    () => session.isValid() || page.terminate(),
    SESSION_CHECK_INTERVAL_MS,
  );
  page.once('close', () => {
    clearInterval(timer);
    clearInterval(sessionTimer);
  });
}

/**
 * Passes messages between a page and a seat until either closes.
 * @param mayPass Decides about each message from the page. Binary messages are keyboard input.
 */
function relay(
  page: WebSocket,
  { link, quota }: TakenSeat,
  path: string,
  mayPass: (isBinary: boolean) => boolean,
): void {
  // A new socket must not deliver its first message while the seat is far over its limit.
  const seat = quota.relayedBytes.borrow(0) > MAX_DEBT_MS ? null : link?.openDeskSocket(path);
  if (seat == null) {
    page.close(1013, 'the seat is not available');
    return;
  }
  const sendToSeat = createForwarder(page, seat, quota.relayedBytes);
  page.pause();
  seat.once('open', () => page.resume());
  page.on('message', (data: Buffer, isBinary) => {
    if (seat.readyState === seat.OPEN && mayPass(isBinary)) sendToSeat(data, isBinary);
  });
  seat.on('message', createForwarder(seat, page, quota.relayedBytes));
  enforceRateLimit(new TokenBucket(SEAT_MESSAGE_RATE_LIMIT), seat);
  page.once('close', () => seat.terminate());
  seat.once('close', () => page.terminate());
}

/** Creates a function that passes a message on, and pauses a sender that is too fast. */
function createForwarder(from: WebSocket, to: WebSocket, bytes: TokenBucket) {
  let timer: NodeJS.Timeout | null = null;
  const updateFlow = (): void => {
    if (timer !== null || to.bufferedAmount > MAX_BUFFERED_BYTES) from.pause();
    else if (from.isPaused) from.resume();
  };
  return (data: Buffer, binary: boolean): void => {
    const delayMs = bytes.borrow(data.length);
    if (delayMs > 0)
      timer ??= setTimeout(() => {
        timer = null;
        updateFlow();
      }, delayMs).unref();
    to.send(data, { binary }, updateFlow);
    updateFlow();
  };
}

async function forwardAction(classroom: Classroom, c: Context<DeskEnv>) {
  const { seat, role } = c.var;
  const name = c.req.param('name') ?? '';
  if (!isActionName(name)) return c.notFound();
  const body = await readBody(c, z.looseObject({}));
  const refusal = explainRefusal(
    { role, name, lesson: body.lesson },
    {
      lessons: classroom.catalog.lessons,
      lastLesson: classroom.state.lastLesson,
      seat: seat.record,
    },
  );
  if (refusal !== null) return sendError(c, 403, refusal);
  seat.usedAtMs = Date.now();
  const kind = queuedActions[name];
  if (kind !== undefined) {
    const work = workSchema.safeParse({ ...body, kind }).data;
    if (work === undefined) return sendError(c, 400, 'The request is invalid.', 'Reload the page.');
    if (work.kind === 'reset') findNamed(classroom.catalog.lessons, 'lesson', work.lesson);
    if (!seat.quota.changes.take())
      return sendError(c, 429, 'There were too many requests.', 'Try again in a minute.');
    classroom.queueWork(seat, work);
    // The bar above the desk shows the place in the queue, so the page needs no result.
    return c.json(null, 202);
  }
  const response = (await seat.link?.post(`/actions/${name}`, body)) ?? null;
  if (response === null)
    return sendError(c, 502, 'Your seat did not answer.', 'Wait until it is back, and try again.');
  return c.json(response.body as object, response.status === 200 ? 200 : 400);
}
