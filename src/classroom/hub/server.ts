import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Configuration } from 'openid-client';

import { formatUrlHost } from '../../util/local-addresses.ts';
import { ConnectionPool } from '../../web/connection-pool.ts';
import { type Listener, listen } from '../../web/listen.ts';
import type { ListenAddress } from '../../web/listen-address.ts';

import { Classroom, type ClassroomOptions } from './classroom.ts';
import { createMetrics } from './metrics.ts';
import { createOidcRoutes } from './oidc.ts';
import { MAX_CONNECTIONS_PER_LEARNER } from './quota.ts';
import { createHubApp } from './routes.ts';
import { getClassroomDir, writeClassroomState } from './state.ts';

export interface HubOptions extends ClassroomOptions {
  readonly listenAddress: ListenAddress;
  /** The address at which browsers reach the hub. The default is the address that it listens on. */
  readonly url?: string | undefined;
  /** A port on which to serve the metrics over plain HTTP. */
  readonly metricsPort?: number | undefined;
  readonly oidc: Configuration | null;
  /** The directory that contains the built page. */
  readonly pageDir: string;
}

export interface Hub {
  readonly classroom: Classroom;
  /** Stops the hub. The seats keep running. */
  close(): Promise<void>;
}

/**
 * Starts the hub, which then starts the seats.
 * @throws HalabError if a port is unavailable or the state cannot be saved. No seat starts then.
 */
export async function startHub(options: HubOptions): Promise<Hub> {
  const { state, listenAddress, metricsPort, oidc, pageDir, log } = options;
  const classroom = new Classroom(options);
  const metrics = createMetrics(() => classroom.rows);
  const connections = new ConnectionPool(200 + options.maxSeats * MAX_CONNECTIONS_PER_LEARNER);
  const app = createHubApp({
    classroom,
    connections,
    pageDir,
    log,
    isBehindProxy: listenAddress.pem === null && options.url !== undefined,
    oidc: oidc && createOidcRoutes(oidc, classroom, log),
    audit: (entry) =>
      appendFileSync(
        join(getClassroomDir(), 'audit.jsonl'),
        `${JSON.stringify({ time: new Date().toISOString(), ...entry })}\n`,
        { mode: 0o600 },
      ),
    onWrongCode: () => metrics.wrongCodes.inc(),
  });
  const listeners: Listener[] = [];
  const closeListeners = () => Promise.all(listeners.map((listener) => listener.close()));
  try {
    const access = 'Open the link that the instructor has given you.\n';
    const otherPort = 'Choose another port with --port.';
    const server = await listen(listenAddress, app, connections, { access, otherPort });
    listeners.push(server);
    if (metricsPort !== undefined) {
      const address = { ...listenAddress, port: metricsPort, pem: null };
      const advice = { access, otherPort: 'Choose another port with --metrics-port.' };
      listeners.push(await listen(address, metrics.app, new ConnectionPool(20), advice));
    }
    const scheme = listenAddress.pem === null ? 'http' : 'https';
    state.url = options.url ?? `${scheme}://${formatUrlHost(listenAddress.address)}:${server.port}`;
    writeClassroomState(state);
  } catch (error) {
    await closeListeners();
    throw error;
  }
  classroom.start();
  log.info({ url: state.url, seats: state.seats.length }, 'hub started');
  return {
    classroom,
    async close() {
      await closeListeners();
      await classroom.stop();
      log.info('hub stopped');
    },
  };
}
