import type { Socket } from 'node:net';

/** A connection by its other end: under TLS a request has another socket than the one that was taken in. */
const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

/**
 * The desk's connections, and no more than so many. For a new one the oldest goes on which nobody has shown the token: if the new one
 * were refused, a stranger could hold them all and keep the owner out.
 */
export class Connections {
  private readonly most: number;
  private readonly all = new Set<Socket>();
  /** By name, the oldest first. */
  private readonly strangers = new Map<string, Socket>();

  constructor(most: number) {
    this.most = most;
  }

  add(socket: Socket): void {
    const name = nameOf(socket);
    const forget = (): void => {
      this.all.delete(socket);
      if (this.strangers.get(name) === socket) this.strangers.delete(name);
    };
    this.all.add(socket);
    this.strangers.set(name, socket);
    socket.once('close', forget);
    // Nobody else hears those of one that has asked for an unknown protocol, and an error that is not heard ends halab.
    socket.on('error', () => {});
    if (this.all.size <= this.most) return;
    const [[oldestName, oldest] = [name, socket]] = this.strangers;
    // It says only later that it has closed, and more may come before.
    this.all.delete(oldest);
    this.strangers.delete(oldestName);
    oldest.destroy();
  }

  /** The token was shown on it. */
  trust(socket: Socket): void {
    this.strangers.delete(nameOf(socket));
  }

  destroy(): void {
    for (const socket of this.all) socket.destroy();
  }
}
