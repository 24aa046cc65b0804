import type { Server } from 'node:http';
import { createServer } from 'node:https';
import type { Socket } from 'node:net';
import { createAdaptorServer, type WebSocketServerLike } from '@hono/node-server';
import type { Hono } from 'hono';
import type { WebSocketServer } from 'ws';
import { listenOn } from '../util/listening.ts';
import { how } from './door.ts';
import type { Place } from './place.ts';

/** Milliseconds in which who connects must have asked for something, or others might be kept out. */
const patience = 5000;

/** Serves the app at a place. @throws HalabError when its address or port are not to be had. */
export async function listenAt(place: Place, app: Hono, sockets: WebSocketServer): Promise<Server> {
  const { pem } = place;
  const common = {
    fetch: app.fetch,
    // These two are made for each other; only their types are not.
    websocket: { server: sockets as unknown as WebSocketServerLike },
  };
  const limits = {
    headersTimeout: patience,
    requestTimeout: 2 * patience,
    connectionsCheckingInterval: 1000,
  };
  const tls = { key: pem, cert: pem, handshakeTimeout: patience };
  const server = createAdaptorServer(
    pem === null
      ? { ...common, serverOptions: limits }
      : { ...common, createServer, serverOptions: { ...limits, ...tls } },
  ) as Server;
  if (pem !== null) answerPlainHttp(server);
  const next = `Without a port halab finds one: halab desk${pem === null ? '' : ' --listen ADDRESS'}`;
  await listenOn(server, place, next);
  return server;
}

/** The first byte of who speaks TLS: a handshake (RFC 8446, 5.1). */
const handshake = 22;

const httpsAlone = `HTTP/1.1 400 Bad Request\r
Content-Type: text/plain; charset=utf-8\r
Connection: close\r
\r
The desk speaks https alone here. ${how}`;

/** Has a TLS server tell who speaks plain HTTP to it what is wrong: a browser would only say that nothing came. */
function answerPlainHttp(server: Server): void {
  const speakTls = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  server.on('connection', (socket) => {
    socket.setTimeout(patience, () => socket.destroy());
    // Who goes away before a word is no fault of this side.
    socket.on('error', () => {});
    socket.once('data', (start: Buffer) => {
      if (start[0] !== handshake) {
        socket.end(httpsAlone);
        return;
      }
      socket.setTimeout(0);
      socket.pause();
      socket.unshift(start);
      for (const speak of speakTls) speak.call(server, socket);
    });
  });
}
