import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type HttpBindings, upgradeWebSocket } from '@hono/node-server';
import { serveStatic } from '@hono/node-server/serve-static';
import { Hono, type MiddlewareHandler } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { secureHeaders } from 'hono/secure-headers';
import { type WebSocket, WebSocketServer } from 'ws';
import type { LabNow } from '../app/live/now.ts';
import { text } from '../app/live/text.ts';
import type { Watcher } from '../app/live/watcher.ts';
import type { Study } from '../app/session/study.ts';
import type { GuideActions } from '../cli/terminal/guide-actions.ts';
import type { Lab } from '../lab/lab.ts';
import type { Shell } from '../lab/machine.ts';
import { HalabError } from '../util/errors.ts';
import { hostOf } from '../util/own-addresses.ts';
import { Connections } from './connections.ts';
import { DeskBusy, Doer, isDeed } from './deeds.ts';
import { door, pathOf } from './door.ts';
import { listenAt } from './listen.ts';
import { Live } from './live.ts';
import type { Place } from './place.ts';
import { Allowance, holdTo, type Rate } from './rate.ts';
import { sizeIn, Terminal } from './terminal.ts';
import { courseView, errorView, lessonView } from './views.ts';

/** Bytes that a request may have, and a message of a socket. */
const mostAsked = 16 * 1024;
const mostSaid = 1024 * 1024;
/** Connections of any kind, pages that listen, and terminals on a machine (sshd has ten on a connection). */
const mostConnections = 100;
const mostPages = 20;
const mostTerminals = 8;
/** Requests of all pages together, those for a socket too. A page makes about ten as it is loaded, and all may be loaded at once. */
export const requestRate: Rate = { atOnce: 300, perSecond: 20 };
/** Messages on one socket. A key that is held makes 30 a second, a mouse one for each picture of the screen, and a paste is one. */
export const messageRate: Rate = { atOnce: 5000, perSecond: 1000 };
/** Milliseconds between two looks at what others have changed. */
const tick = 1000;
/** Milliseconds between a change and its being told: much may change at once. */
const soon = 100;

interface DeskOptions {
  readonly lab: Lab;
  readonly study: Study;
  /** Watches already. */
  readonly watcher: Watcher;
  readonly shell: Shell;
  /** See Doer. */
  actions(): Promise<GuideActions>;
  /** The folder with the built page. */
  readonly page: string;
  readonly at: Place;
  /** What rates are measured by; see Allowance. */
  readonly clock?: (() => number) | undefined;
}

/** The lab in a browser, as it is served. */
export interface Desk {
  /** With the token. */
  readonly address: string;
  /** What the desk is doing at the page's word; null: nothing. */
  atWork(): string | null;
  /** Ends what the page has begun, in order, and then all that the desk has open. `error`: why it ends; null: somebody wants it to. */
  close(error: unknown): Promise<void>;
}

/** Serves the lab at a place. @throws HalabError when its address or port are not to be had. */
export async function openDesk(options: DeskOptions): Promise<Desk> {
  const { address, pem } = options.at;
  const scheme = pem === null ? 'http' : 'https';
  const host = hostOf(address);
  const live = new Live();
  const doer = new Doer({
    actions: options.actions,
    onWork: (work) => live.tell({ kind: 'work', work }),
  });
  const token = randomBytes(32).toString('base64url');
  const guard = door(token, { scheme, hosts: pem === null ? [host, 'localhost'] : [host] });
  const sockets = new WebSocketServer({ noServer: true, maxPayload: mostSaid });
  const connections = new Connections(mostConnections);
  const app = appOf(options, { guard, path: pathOf(token), connections, live, doer });
  const server = await listenAt(options.at, app, sockets);
  server.on('connection', (socket) => connections.add(socket));
  const stopTelling = keepTelling(options, live);
  const { port: taken } = server.address() as AddressInfo;
  return {
    address: `${scheme}://${host}:${taken}/?token=${token}`,
    atWork: () => doer.atWork,
    async close(error) {
      await doer.stop();
      stopTelling();
      live.tellLast({ kind: 'end', error: error === null ? null : errorView(error) });
      const closed = once(server, 'close');
      server.close();
      server.closeIdleConnections();
      for (const socket of sockets.clients) socket.close(1001);
      const late = setTimeout(() => connections.destroy(), 1000);
      await closed;
      clearTimeout(late);
    },
  };
}

interface Parts {
  /** Lets in who may, or answers. */
  readonly guard: MiddlewareHandler;
  /** All is served under it. */
  readonly path: string;
  readonly connections: Connections;
  readonly live: Live;
  readonly doer: Doer;
}

/** What is answered to whom. */
function appOf(options: DeskOptions, { guard, path, connections, live, doer }: Parts): Hono {
  const { lab, page, shell, watcher, clock } = options;
  const requests = new Allowance(requestRate, clock);
  const app = new Hono();
  app.use(
    secureHeaders({
      contentSecurityPolicy: {
        defaultSrc: ["'none'"],
        scriptSrc: ["'self'"],
        // xterm writes style elements.
        styleSrc: ["'self'", "'unsafe-inline'"],
        imgSrc: ["'self'", 'data:', 'blob:'],
        fontSrc: ["'self'"],
        connectSrc: ["'self'"],
        baseUri: ["'none'"],
        formAction: ["'none'"],
        frameAncestors: ["'none'"],
      },
      xFrameOptions: 'DENY',
      // A link in a lesson must not tell the path.
      referrerPolicy: 'no-referrer',
      strictTransportSecurity: false,
    }),
    guard,
    (c, next) => {
      connections.trust((c.env as HttpBindings).incoming.socket);
      return next();
    },
    // Behind the door: a stranger comes from the same address as the owner, and would use up what is the owner's.
    async (c, next) =>
      requests.take() ? next() : c.text('That is too fast.', 429, { 'Retry-After': '1' }),
  );

  app.get(
    `${path}/live`,
    async (c, next) => (live.size < mostPages ? next() : c.text('Too many pages are open.', 503)),
    upgradeWebSocket(() => ({
      onOpen(_, { raw }) {
        holdTo(new Allowance(messageRate, clock), raw as WebSocket);
        live.join(raw as WebSocket);
      },
    })),
  );

  const open = new Map(lab.machines.map(({ name }) => [name, 0]));
  app.get(
    `${path}/terminal/:machine`,
    async (c, next) => {
      const count = open.get(c.req.param('machine'));
      if (count === undefined) return c.text('The lab has no such machine.', 404);
      return count < mostTerminals ? next() : c.text('It has too many terminals open.', 503);
    },
    upgradeWebSocket((c) => ({
      onOpen(_, { raw }) {
        const machine = c.req.param('machine') as string;
        const count = (by: number) => open.set(machine, (open.get(machine) ?? 0) + by);
        const whyNone = () => whyNoShell(watcher.now(), machine);
        const size = sizeIn(c.req.query('columns'), c.req.query('rows'));
        count(1);
        const place = { lab, machine, shell, whyNone };
        const allowance = new Allowance(messageRate, clock);
        const terminal = new Terminal(raw as WebSocket, place, size, allowance);
        void terminal.serve().finally(() => count(-1));
      },
    })),
  );

  app.post(
    `${path}/do/:deed`,
    bodyLimit({ maxSize: mostAsked, onError: (c) => c.text('That is too much.', 413) }),
    async (c) => {
      const deed = c.req.param('deed');
      if (!isDeed(deed)) return c.notFound();
      return c.json(await doer.do(deed, await c.req.json().catch(() => null)));
    },
  );
  app.onError((error, c) => {
    const isKnown = error instanceof HalabError;
    if (!isKnown) console.error(error);
    return c.json(
      { error: errorView(error) },
      error instanceof DeskBusy ? 409 : isKnown ? 400 : 500,
    );
  });

  app.get(
    `${path}/*`,
    serveStatic({
      root: page,
      rewriteRequestPath: (asked) => asked.slice(path.length),
      onFound(file, c) {
        // Vite names what lies there by its content.
        const isFixed = file.includes('/assets/');
        c.header('Cache-Control', isFixed ? 'private, max-age=31536000, immutable' : 'no-cache');
      },
    }),
  );
  return app;
}

/** As Terminal asks it. */
function whyNoShell(
  { blind, machines, drill, faults, steps }: LabNow,
  name: string,
): string | null {
  if (blind !== null) return blind;
  const power = machines.find((machine) => machine.name === name)?.power ?? null;
  // While halab turns a machine on its power is not known: that it is off must not stay in its terminal.
  if (power === null) return steps.length === 0 ? '' : text.away.atWork;
  if (power === 'off' && drill === null && faults.length === 0) return text.away.leftOff(name);
  return power === 'on' ? null : text.away[power](name);
}

/** Tells the pages of the lab, the course and the progress, whoever changes them. @returns what ends that. */
function keepTelling({ watcher, study }: DeskOptions, live: Live): () => void {
  const { course } = study;
  let told = '';
  const tell = (): void => {
    const now = watcher.now();
    // By itself the time is no news.
    live.tell({ kind: 'now', now }, { ...now, at: null, againAt: now.againAt !== null });
    const progress = study.progress();
    const asText = JSON.stringify(progress);
    if (asText === told) return;
    told = asText;
    live.tell({ kind: 'course', course: courseView(course, progress) });
    for (const lesson of course.lessons)
      live.tell({ kind: 'lesson', lesson: lessonView(course, lesson, progress) });
  };
  live.tell({ kind: 'work', work: null });
  tell();
  const timer = setInterval(tell, tick);
  let next: NodeJS.Timeout | undefined;
  watcher.onChange = () => {
    next ??= setTimeout(() => {
      next = undefined;
      tell();
    }, soon);
  };
  return () => {
    watcher.onChange = () => {};
    clearInterval(timer);
    clearTimeout(next);
  };
}
