import type { Socket } from 'node:net';
import type { HttpBindings } from '@hono/node-server';
import type { MiddlewareHandler } from 'hono';

/**
 * Returns a key that identifies a connection by its remote address and port. The socket object
 * cannot be the key, because with TLS, a request has a different socket object than its TCP
 * connection.
 */
const getConnectionKey = ({ remoteAddress, remotePort }: Socket): string =>
  `${remoteAddress} ${remotePort}`;

/**
 * Tracks the server's TCP connections and limits their number. At the limit, the oldest
 * unauthenticated connection is closed. Refusing the new one instead would let an attacker hold
 * every slot and lock the user out.
 */
export class ConnectionPool {
  private readonly maxConnections: number;
  private readonly all = new Set<Socket>();
  /** Connections that have not presented the token, by key, oldest first. */
  private readonly unauthenticated = new Map<string, Socket>();

  constructor(maxConnections: number) {
    this.maxConnections = maxConnections;
  }

  add(socket: Socket): void {
    const key = getConnectionKey(socket);
    const forget = (): void => {
      this.all.delete(socket);
      if (this.unauthenticated.get(key) === socket) this.unauthenticated.delete(key);
    };
    this.all.add(socket);
    this.unauthenticated.set(key, socket);
    socket.once('close', forget);
    // After an upgrade request for an unknown protocol, the socket has no other error listener, and
    // an unhandled error would crash halab.
    socket.on('error', () => {});
    if (this.all.size <= this.maxConnections) return;
    const [[oldestKey, oldest] = [key, socket]] = this.unauthenticated;
    // Remove it now, because more connections may arrive before its `close` event.
    this.all.delete(oldest);
    this.unauthenticated.delete(oldestKey);
    oldest.destroy();
  }

  /**
   * Marks a connection as authenticated. When the server reaches its connection limit, it closes
   * only unauthenticated connections to make room for new ones.
   */
  markAuthenticated(socket: Socket): void {
    this.unauthenticated.delete(getConnectionKey(socket));
  }

  destroy(): void {
    for (const socket of this.all) socket.destroy();
  }
}

/** Marks the connection of each request as authenticated. It must follow the authentication. */
export const markConnections =
  (connections: ConnectionPool): MiddlewareHandler =>
  (c, next) => {
    connections.markAuthenticated((c.env as HttpBindings).incoming.socket);
    return next();
  };
