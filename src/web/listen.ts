import { once } from 'node:events';
import type { Server } from 'node:http';
import { createServer, type ServerOptions, type Server as TlsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { createAdaptorServer, type WebSocketServerLike } from '@hono/node-server';
import type { Hono } from 'hono';
import { WebSocketServer } from 'ws';
import { listenOn } from '../util/listen.ts';
import type { ConnectionPool } from './connection-pool.ts';
import type { ListenAddress } from './listen-address.ts';

/** The size limit for a WebSocket message from a page. */
const MAX_MESSAGE_BYTES = 1024 * 1024;

/**
 * How long a new connection may take to send its request, so that idle ones cannot block others.
 */
const REQUEST_TIMEOUT_MS = 5000;

/**
 * Hono catches one exception for each malformed escape in a URL, before any middleware runs.
 * Thousands of them take about 50 ms.
 */
const MAX_URL_ESCAPES = 200;

const hasTooManyEscapes = (url: string): boolean => url.split('%').length - 1 > MAX_URL_ESCAPES;

/** What to tell a user who cannot reach the server. */
interface Advice {
  /** How to get access. It is sent to a client that uses plain HTTP with an HTTPS server. */
  readonly access: string;
  /** What to do if the server cannot listen. */
  readonly otherPort: string;
}

export interface Listener {
  readonly port: number;
  /** Gives the new connections of an HTTPS server another certificate chain and key. */
  setCertificate(pem: string): void;
  /** Closes all connections and stops listening. */
  close(): Promise<void>;
}

/**
 * Starts a server for a web app. The server uses HTTPS if the address includes a TLS certificate or
 * other TLS options, and HTTP otherwise.
 * @throws HalabError if the address or port is unavailable.
 */
export async function listen(
  listenAddress: ListenAddress & { readonly tls?: ServerOptions; readonly keepAliveMs?: number },
  app: Pick<Hono, 'fetch'>,
  connections: ConnectionPool,
  advice: Advice,
): Promise<Listener> {
  const { pem, tls = pem === null ? null : { key: pem, cert: pem } } = listenAddress;
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES });
  const common = {
    fetch: (request: Request, env: object) =>
      hasTooManyEscapes(request.url)
        ? new Response('The URL has too many escaped characters.', { status: 414 })
        : app.fetch(request, env),
    // The two libraries work together at run time, but their type declarations do not match.
    websocket: { server: sockets as unknown as WebSocketServerLike },
  };
  const limits = {
    headersTimeout: REQUEST_TIMEOUT_MS,
    requestTimeout: 2 * REQUEST_TIMEOUT_MS,
    handshakeTimeout: REQUEST_TIMEOUT_MS,
    keepAliveTimeout: listenAddress.keepAliveMs ?? REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: 1000,
  };
  const server = createAdaptorServer(
    tls === null
      ? { ...common, serverOptions: limits }
      : { ...common, createServer, serverOptions: { ...limits, ...tls } },
  ) as Server;
  if (tls !== null) rejectPlainHttp(server, advice.access);
  server.on('connection', (socket) => connections.add(socket));
  await listenOn(server, listenAddress, advice.otherPort);
  return {
    port: (server.address() as AddressInfo).port,
    setCertificate: (newPem) =>
      (server as TlsServer).setSecureContext({ key: newPem, cert: newPem }),
    async close() {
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

/** The first byte of a TLS connection: the handshake record type (RFC 8446, section 5.1). */
const TLS_HANDSHAKE_BYTE = 22;

const formatHttpsOnlyResponse = (accessHint: string): string => `HTTP/1.1 400 Bad Request\r
Content-Type: text/plain; charset=utf-8\r
Connection: close\r
\r
This server only accepts HTTPS. ${accessHint}`;

/**
 * Makes a TLS server answer plain HTTP requests with an explanation. Otherwise the browser would
 * only report an empty response.
 */
function rejectPlainHttp(server: Server, accessHint: string): void {
  const tlsListeners = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  server.on('connection', (socket) => {
    socket.setTimeout(REQUEST_TIMEOUT_MS, () => socket.destroy());
    // A client that disconnects before sending anything is not a server error.
    socket.on('error', () => {});
    socket.once('data', (firstChunk: Buffer) => {
      if (firstChunk[0] !== TLS_HANDSHAKE_BYTE) {
        socket.end(formatHttpsOnlyResponse(accessHint));
        return;
      }
      socket.setTimeout(0);
      socket.pause();
      socket.unshift(firstChunk);
      for (const listener of tlsListeners) listener.call(server, socket);
    });
  });
}
