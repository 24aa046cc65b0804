import type { Server } from 'node:http';
import { createServer } from 'node:https';
import type { Socket } from 'node:net';
import { createAdaptorServer, type WebSocketServerLike } from '@hono/node-server';
import type { Hono } from 'hono';
import type { WebSocketServer } from 'ws';
import { halabCommand } from '../util/halab-command.ts';
import { listenOn } from '../util/listen.ts';
import { formatAccessHint } from './auth.ts';
import type { ListenAddress } from './listen-address.ts';

/**
 * How long a new connection may take to send its request, so that idle ones cannot block others.
 */
const REQUEST_TIMEOUT_MS = 5000;

/**
 * Starts a server for the web app. The server uses HTTPS if `listenAddress` includes a TLS
 * certificate, and HTTP otherwise.
 * @throws HalabError if the address or port is unavailable.
 */
export async function listen(
  labName: string,
  listenAddress: ListenAddress,
  app: Hono,
  sockets: WebSocketServer,
): Promise<Server> {
  const { pem } = listenAddress;
  const common = {
    fetch: app.fetch,
    // The two libraries work together at run time, but their type declarations do not match.
    websocket: { server: sockets as unknown as WebSocketServerLike },
  };
  const limits = {
    headersTimeout: REQUEST_TIMEOUT_MS,
    requestTimeout: 2 * REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: 1000,
  };
  const tls = { key: pem, cert: pem, handshakeTimeout: REQUEST_TIMEOUT_MS };
  const server = createAdaptorServer(
    pem === null
      ? { ...common, serverOptions: limits }
      : { ...common, createServer, serverOptions: { ...limits, ...tls } },
  ) as Server;
  if (pem !== null) rejectPlainHttp(server, labName);
  const next = `To let halab pick a free port, run the command without a port: ${halabCommand(labName, pem === null ? 'desk' : 'desk --listen ADDRESS')}`;
  await listenOn(server, listenAddress, next);
  return server;
}

/** The first byte of a TLS connection: the handshake record type (RFC 8446, section 5.1). */
const TLS_HANDSHAKE_BYTE = 22;

const formatHttpsOnlyResponse = (labName: string): string => `HTTP/1.1 400 Bad Request\r
Content-Type: text/plain; charset=utf-8\r
Connection: close\r
\r
This server only accepts HTTPS. ${formatAccessHint(labName)}`;

/**
 * Makes a TLS server answer plain HTTP requests with an explanation. Otherwise the browser would
 * only report an empty response.
 */
function rejectPlainHttp(server: Server, labName: string): void {
  const tlsListeners = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  server.on('connection', (socket) => {
    socket.setTimeout(REQUEST_TIMEOUT_MS, () => socket.destroy());
    // A client that disconnects before sending anything is not a server error.
    socket.on('error', () => {});
    socket.once('data', (firstChunk: Buffer) => {
      if (firstChunk[0] !== TLS_HANDSHAKE_BYTE) {
        socket.end(formatHttpsOnlyResponse(labName));
        return;
      }
      socket.setTimeout(0);
      socket.pause();
      socket.unshift(firstChunk);
      for (const listener of tlsListeners) listener.call(server, socket);
    });
  });
}
