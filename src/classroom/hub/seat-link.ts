import { setMaxListeners } from 'node:events';
import { request } from 'node:https';
import type { Logger } from 'pino';
import { WebSocket } from 'ws';
import { onAbort } from '../../util/interruption.ts';
import { formatUrlHost } from '../../util/local-addresses.ts';
import { tryParseJson } from '../../util/read-file.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import { enforceRateLimit, type RateLimit, TokenBucket } from '../../web/rate-limit.ts';
import { buildErrorView } from '../../web/views.ts';
import {
  type Orders,
  PROTOCOL_VERSION,
  type SeatStatus,
  seatStatusSchema,
} from '../seat/protocol.ts';
import { getHubTlsOptions } from '../seat/tls.ts';
import type { SeatAddress, SeatIdentity, Spawner } from '../spawners/spawner.ts';
import { Slots } from './quota.ts';

/** Limits on what a seat may send. A hostile seat must not exhaust the hub's memory or CPU. */
const MAX_STATUS_BYTES = 128 * 1024;
const MAX_DESK_MESSAGE_BYTES = 4 * 1024 * 1024;
const MAX_RESPONSE_BYTES = 512 * 1024;
/** Parsing a megabyte of hostile JSON takes up to 250 ms. */
const PARSED_BYTES_LIMIT: RateLimit = { burst: 1_000_000, perSecond: 100_000 };
const MAX_OPEN_REQUESTS = 6;
const STATUS_RATE_LIMIT: RateLimit = { burst: 200, perSecond: 20 };

const RETRY_INTERVAL_MS = 1000;
const PING_INTERVAL_MS = 5000;
/** A seat counts as lost if it answers nothing for this long. A busy seat needs several seconds. */
const SILENCE_LIMIT_MS = 30_000;
/** A seat whose process runs, but accepts no connection for this long, is restarted. */
const HANG_LIMIT_MS = 180_000;

const OUTDATED = 'The seat runs another version of halab than the hub, so halab restarts it.';

interface Connection {
  readonly address: SeatAddress;
  readonly socket: WebSocket;
  readonly closed: AbortSignal;
  /** The JSON of the latest orders. */
  sentOrders: string | null;
}

/** The hub's connection to one seat. It has the spawner start the seat whenever it is gone. */
export class SeatLink {
  /** The seat's latest status, or null while the hub is not connected to it. */
  status: SeatStatus | null = null;
  /** Why the hub is not connected, in the spawner's words, or null if it knows no reason. */
  problem: string | null = null;
  /** When the hub last had a connection or began to connect, in milliseconds since the epoch. */
  lastContactAtMs = Date.now();
  hasConnected = false;
  private readonly seat: SeatIdentity;
  private readonly requests = new Slots(MAX_OPEN_REQUESTS);
  /** When the spawner last reported that the seat's process does not run. */
  private lastAbsentAtMs = 0;
  private readonly parsedBytes = new TokenBucket(PARSED_BYTES_LIMIT);
  /** True if the seat speaks another version of the protocol. It is stopped once for that. */
  private isOutdated = false;
  private wasUpgraded = false;
  private connection: Connection | null = null;

  constructor({ number, key }: SeatIdentity) {
    this.seat = { number, key };
  }

  /** Keeps the seat running and connected until the signal aborts. Never rejects. */
  async run(spawner: Spawner, log: Logger, onChange: () => void, signal: AbortSignal) {
    for (; !signal.aborted; await sleepUnlessAborted(RETRY_INTERVAL_MS, signal)) {
      const location = await this.locate(spawner, log).catch((error) => {
        const { message, reason } = buildErrorView(error);
        const problem = `${message} ${reason ?? ''}`.trim();
        if (problem !== this.problem) log.error({ err: error }, 'cannot start the seat');
        return { problem };
      });
      this.problem = 'problem' in location ? location.problem : this.isOutdated ? OUTDATED : null;
      if ('problem' in location) this.lastAbsentAtMs = Date.now();
      if ('port' in location && !signal.aborted) await this.follow(location, log, onChange, signal);
      onChange();
    }
  }

  /** Sends orders, unless the seat has got the same ones on the current connection. */
  sendOrders(orders: Orders): void {
    const { connection } = this;
    const json = JSON.stringify(orders);
    if (connection === null || connection.sentOrders === json) return;
    connection.sentOrders = json;
    connection.socket.send(json);
  }

  /** Opens a WebSocket of the seat's desk. It ends when the seat is lost. Null if it is lost now. */
  openDeskSocket(path: string): WebSocket | null {
    if (this.connection === null) return null;
    const { address, closed } = this.connection;
    return this.openSocket(address, path, MAX_DESK_MESSAGE_BYTES, closed);
  }

  /**
   * Posts JSON to the seat's desk, and returns the HTTP status and the parsed JSON of the response.
   * Returns null if the seat cannot be reached, or sends too much or something else than JSON.
   */
  post(path: string, body: unknown): Promise<{ status: number; body: unknown } | null> {
    if (this.connection === null) return Promise.resolve(null);
    const { address, closed } = this.connection;
    return new Promise((resolve) => {
      const tls = getHubTlsOptions(this.seat.key);
      const options = { ...tls, ...address, path, method: 'POST', agent: false };
      const outgoing = request({ ...options, signal: closed }, (response) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes > MAX_RESPONSE_BYTES) response.destroy();
          else chunks.push(chunk);
        });
        response.on('error', () => resolve(null));
        response.on('close', () => {
          const isAffordable = response.complete && this.parsedBytes.take(bytes);
          const json = isAffordable ? tryParseJson(Buffer.concat(chunks).toString()) : null;
          const isValid = typeof json === 'object' && json !== null;
          resolve(isValid ? { status: response.statusCode ?? 0, body: json } : null);
        });
      });
      outgoing.on('error', () => resolve(null));
      // Node reports status 101 neither as a response nor as an error.
      outgoing.on('upgrade', (_, socket) => {
        socket.destroy();
        resolve(null);
      });
      if (this.requests.take(outgoing)) outgoing.end(JSON.stringify(body));
      else outgoing.destroy();
    });
  }

  private async locate(spawner: Spawner, log: Logger) {
    if (this.isOutdated && !this.wasUpgraded) {
      log.warn('restarting a seat of another version');
      await spawner.stop(this.seat);
      this.wasUpgraded = true;
      this.lastAbsentAtMs = Date.now();
    } else if (Date.now() - Math.max(this.lastContactAtMs, this.lastAbsentAtMs) > HANG_LIMIT_MS) {
      log.warn('restarting a seat that hangs');
      await spawner.restart(this.seat);
      this.lastAbsentAtMs = Date.now();
    }
    return spawner.start(this.seat);
  }

  private openSocket(to: SeatAddress, path: string, maxPayload: number, signal: AbortSignal) {
    const socket = new WebSocket(`wss://${formatUrlHost(to.host)}:${to.port}${path}`, {
      // ws passes these options on to tls.connect(), but its types differ from Node's.
      ...(getHubTlsOptions(this.seat.key) as object),
      maxPayload,
      perMessageDeflate: false,
      handshakeTimeout: SILENCE_LIMIT_MS / 3,
    });
    // Every error is followed by the event `close`, which the caller handles.
    socket.on('error', () => {});
    socket.once(
      'close',
      onAbort(signal, () => socket.terminate()),
    );
    return socket;
  }

  /** Connects to the seat, and records its statuses until the connection closes. */
  private async follow(to: SeatAddress, log: Logger, onChange: () => void, signal: AbortSignal) {
    const socket = this.openSocket(to, '/control', MAX_STATUS_BYTES, signal);
    const closing = new AbortController();
    // Each socket and request of the desk listens to this signal.
    setMaxListeners(0, closing.signal);
    let heardAtMs = Date.now();
    enforceRateLimit(new TokenBucket(STATUS_RATE_LIMIT), socket);
    socket.on('pong', () => {
      heardAtMs = Date.now();
    });
    socket.on('message', (data: Buffer) => {
      if (!this.parsedBytes.take(data.length)) return socket.terminate();
      const json = tryParseJson(String(data));
      this.isOutdated = (json as Partial<SeatStatus> | null)?.version !== PROTOCOL_VERSION;
      if (this.isOutdated) this.problem = OUTDATED;
      const status = seatStatusSchema.safeParse(json).data;
      if (status === undefined) {
        log.warn('the seat has sent an invalid status');
        return socket.terminate();
      }
      if (this.status === null) log.info('seat connected');
      this.status = status;
      this.problem = null;
      this.hasConnected = true;
      this.connection ??= { address: to, socket, closed: closing.signal, sentOrders: null };
      onChange();
    });
    const pingTimer = setInterval(() => {
      if (Date.now() - heardAtMs > SILENCE_LIMIT_MS) socket.terminate();
      else if (socket.readyState === WebSocket.OPEN) socket.ping();
    }, PING_INTERVAL_MS);
    await new Promise((resolve) => socket.once('close', resolve));
    clearInterval(pingTimer);
    closing.abort();
    if (this.status === null) return;
    if (!signal.aborted) log.warn('seat lost');
    this.status = null;
    this.connection = null;
    this.lastContactAtMs = Date.now();
  }
}
