import { setFlagsFromString } from 'node:v8';
import { formatUrlHost } from '../../util/local-addresses.ts';
import { ConnectionPool } from '../../web/connection-pool.ts';
import { type Listener, listen } from '../../web/listen.ts';
import type { ListenAddress } from '../../web/listen-address.ts';
import { Classroom, type ClassroomOptions } from './classroom.ts';
import type { TrustedProxies } from './client-address.ts';
import { createMetrics } from './metrics.ts';
import type { OidcSettings } from './oidc.ts';
import { MAX_CONNECTIONS_PER_LEARNER } from './quota.ts';
import { createHubApp } from './routes.ts';
import { writeClassroomState } from './state.ts';

/** A proxy answers with 502 if the hub closes an idle connection first. Most wait 60 to 120 s. */
const PROXY_KEEP_ALIVE_MS = 130_000;
/**
 * How far the heap may grow between two full garbage collections. On a host with much memory, V8
 * allows 300%, and the hub then holds mostly garbage.
 */
const HEAP_GROWTH_PERCENT = 30;

export interface HubOptions extends ClassroomOptions {
  readonly listenAddress: ListenAddress;
  /** The address at which browsers reach the hub. The default is the address that it listens on. */
  readonly url?: string | undefined;
  /** A port on which to serve the metrics over plain HTTP. */
  readonly metricsPort?: number | undefined;
  readonly oidc: OidcSettings | null;
  readonly trustedProxies: TrustedProxies;
  /** The directory that contains the built page. */
  readonly pageDir: string;
}

export interface Hub extends Pick<Listener, 'setCertificate'> {
  /** Stops the hub. The seats keep running. */
  close(): Promise<void>;
}

/**
 * Starts the hub, which then starts the seats.
 * @throws HalabError if a port is unavailable or the state cannot be saved. No seat starts then.
 */
export async function startHub(options: HubOptions): Promise<Hub> {
  const { state, listenAddress, metricsPort, oidc, trustedProxies, pageDir, log } = options;
  setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
  state.acceptsCodes = oidc?.allowsCodes ?? true;
  const classroom = new Classroom(options, await options.spawner.list());
  const metrics = createMetrics(() => classroom.rows);
  const connections = new ConnectionPool(200 + options.maxSeats * MAX_CONNECTIONS_PER_LEARNER);
  const app = createHubApp({
    classroom,
    connections,
    pageDir,
    log,
    oidc,
    trustedProxies,
    onWrongCode: () => metrics.wrongCodes.inc(),
  });
  const listeners: Listener[] = [];
  const closeListeners = () => Promise.all(listeners.map((listener) => listener.close()));
  try {
    const access = 'Open the link that the instructor has given you.\n';
    const otherPort = 'Choose another port with --port.';
    const keepAlive = trustedProxies.length > 0 && { keepAliveMs: PROXY_KEEP_ALIVE_MS };
    const server = await listen({ ...listenAddress, ...keepAlive }, app, connections, {
      access,
      otherPort,
    });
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
    setCertificate: (pem) => listeners[0]?.setCertificate(pem),
    async close() {
      await closeListeners();
      await classroom.stop();
      log.info('hub stopped');
    },
  };
}
