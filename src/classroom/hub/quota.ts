import type { EventEmitter } from 'node:events';
import { REQUEST_RATE_LIMIT, TokenBucket } from '../../web/rate-limit.ts';

/** Limits how many things, such as connections, are open at the same time. */
export class Slots {
  private readonly holders = new Set<EventEmitter>();
  private readonly limit: number;

  constructor(limit: number) {
    this.limit = limit;
  }

  /** Gives a slot to something until it emits `close`. Returns false if none is free. */
  take(holder: EventEmitter): boolean {
    if (this.holders.has(holder)) return true;
    if (this.holders.size >= this.limit) return false;
    this.holders.add(holder);
    holder.once('close', () => this.holders.delete(holder));
    return true;
  }
}

/** A page uses five WebSockets and a few other connections. */
export const MAX_CONNECTIONS_PER_LEARNER = 60;
/** This is below the desk's own limit for each terminal, so that the instructor always gets in. */
export const MAX_PAGES_PER_LEARNER = 5;
const MAX_SOCKET_PATHS = 16;

/** What one learner may use of the hub, so that enough is left for the others. */
export class LearnerQuota {
  readonly requests = new TokenBucket(REQUEST_RATE_LIMIT);
  /** The requests that write the classroom's state to disk. */
  readonly changes = new TokenBucket({ burst: 10, perSecond: 0.5 });
  /** The bytes of all WebSocket messages between the pages and the seat. */
  readonly relayedBytes = new TokenBucket({ burst: 16_000_000, perSecond: 2_000_000 });
  readonly connections = new Slots(MAX_CONNECTIONS_PER_LEARNER);
  private readonly socketsByPath = new Map<string, Slots>();

  /** Counts a WebSocket until it closes. Returns false if too many are open at its path. */
  takeSocket(path: string, socket: EventEmitter): boolean {
    if (!this.socketsByPath.has(path) && this.socketsByPath.size < MAX_SOCKET_PATHS)
      this.socketsByPath.set(path, new Slots(MAX_PAGES_PER_LEARNER));
    return this.socketsByPath.get(path)?.take(socket) ?? false;
  }
}
