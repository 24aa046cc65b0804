import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import {
  type Orders,
  PROTOCOL_VERSION,
  type SeatStatus,
} from '../../src/classroom/seat/protocol.ts';
import { getSeatTlsOptions } from '../../src/classroom/seat/tls.ts';
import type { Spawner } from '../../src/classroom/spawners/spawner.ts';

/** A seat that a learner has taken over. It has the seat's key, and sends what the test says. */
export class HostileSeat {
  /** The open WebSockets by path. */
  readonly sockets = new Map<string, WebSocket>();
  status: SeatStatus = {
    deskId: crypto.randomUUID(),
    isBusy: false,
    needsTurn: false,
    job: null,
    report: null,
    exam: null,
    diskPercent: 0,
    version: PROTOCOL_VERSION,
  };
  respond = (response: ServerResponse): unknown => response.end('{}');
  onSocket: (path: string, socket: WebSocket) => void = () => {};
  readonly spawnerCalls: string[] = [];
  private server: ReturnType<typeof createServer> | null = null;

  readonly spawner: Spawner = {
    start: async ({ key }) => {
      this.server ??= await this.listen(key);
      return { host: '127.0.0.1', port: (this.server.address() as AddressInfo).port };
    },
    stop: async () => void this.spawnerCalls.push('stop'),
    restart: async () => void this.spawnerCalls.push('restart'),
    list: async () => [],
    remove: async () => {
      for (const socket of this.sockets.values()) socket.terminate();
      this.server?.closeAllConnections();
      this.server?.close();
    },
  };

  sendStatus(change: object = {}): void {
    this.sockets.get('/control')?.send(JSON.stringify({ ...this.status, ...change }));
  }

  private async listen(key: string) {
    const server = createServer(getSeatTlsOptions(key), (_, response) => this.respond(response));
    const sockets = new WebSocketServer({ server });
    sockets.on('headers', (headers) => headers.push('Set-Cookie: stolen=1'));
    sockets.on('connection', (socket, { url = '' }) => {
      socket.on('error', () => {});
      this.sockets.set(url, socket);
      this.onSocket(url, socket);
      if (url !== '/control') return;
      this.sendStatus();
      socket.on('message', (data) => {
        const id = (JSON.parse(String(data)) as Orders).job?.id;
        if (id === undefined) return;
        this.status = { ...this.status, job: { id, state: 'done', text: '' } };
        this.sendStatus();
      });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server;
  }
}
