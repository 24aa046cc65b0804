import { upgradeWebSocket } from '@hono/node-server';
import { Hono } from 'hono';
import type { Logger } from 'pino';
import type { WebSocket } from 'ws';
import { createMutex } from '../../util/mutex.ts';
import { tryParseJson } from '../../util/read-file.ts';
import { Broadcaster } from '../../web/broadcaster.ts';
import { ConnectionPool, markConnections } from '../../web/connection-pool.ts';
import { type Listener, listen } from '../../web/listen.ts';
import type { SeatSettings } from './labs.ts';
import { ordersSchema, type SeatStatus } from './protocol.ts';
import { Seat } from './seat.ts';
import { getSeatTlsOptions } from './tls.ts';

const MAX_CONNECTIONS = 200;
/** How often to check for changes in the learner's progress and the cluster. */
const REFRESH_INTERVAL_MS = 500;

interface SeatServerOptions extends SeatSettings {
  readonly address: string;
  readonly port: number;
  /** The key that the hub must prove to have. See tls.ts. */
  readonly key: string;
  readonly log: Logger;
}

/**
 * Starts the server of a seat, which only the hub can connect to. It has the WebSocket `/control`
 * and the routes of the desk's API. Closing it saves the VMs to disk.
 * @throws HalabError if the port is unavailable.
 */
export async function startSeatServer(
  options: SeatServerOptions,
): Promise<Pick<Listener, 'port' | 'close'>> {
  const { address, port, key, log } = options;
  const seat = new Seat(options, log);
  const statuses = new Broadcaster<SeatStatus>(() => 'status');
  // Read one status at a time, so that an older one never replaces a newer one.
  const inTurn = createMutex();
  seat.onChange = () =>
    void inTurn(async () => statuses.publish(await seat.readStatus())).catch((error) =>
      log.error({ err: error }, 'cannot read the status'),
    );
  const connections = new ConnectionPool(MAX_CONNECTIONS);
  const app = new Hono();
  app.use(markConnections(connections));
  app.get(
    '/control',
    upgradeWebSocket(() => ({
      onOpen: (_, { raw }) => statuses.subscribe(raw as WebSocket),
      onMessage({ data }, socket) {
        const orders = ordersSchema.safeParse(tryParseJson(String(data))).data;
        if (orders === undefined) socket.close(1008, 'invalid orders');
        else seat.followOrders(orders);
      },
    })),
  );
  app.all('*', (c) => seat.desk?.api.fetch(c.req.raw, c.env) ?? c.text('The desk is closed.', 503));
  const tls = getSeatTlsOptions(key);
  const server = await listen({ address, port, pem: null, tls }, app, connections, {
    access: 'Only the hub of the classroom can connect.\n',
    otherPort: 'The hub starts the seat again with another port.',
  });
  seat.onChange();
  const timer = setInterval(seat.onChange, REFRESH_INTERVAL_MS);
  return {
    port: server.port,
    async close() {
      clearInterval(timer);
      await server.close();
      await seat.stop();
    },
  };
}
