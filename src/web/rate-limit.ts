import type { WebSocket } from 'ws';

export interface RateLimit {
  /** The number of events allowed at once after an idle period. */
  readonly burst: number;
  /** The sustained number of events allowed per second. */
  readonly perSecond: number;
}

/**
 * Rate limit for all authenticated requests together, including WebSocket upgrades. Loading a page
 * takes about ten requests, and all pages may reload at once.
 */
export const REQUEST_RATE_LIMIT: RateLimit = { burst: 300, perSecond: 20 };
/**
 * Rate limit per WebSocket. A held key sends 30 messages per second, a mouse one per frame, and a
 * paste is a single message.
 */
export const MESSAGE_RATE_LIMIT: RateLimit = { burst: 5000, perSecond: 1000 };

/**
 * A token bucket rate limiter. Rejected events cost nothing, so a client that keeps retrying
 * eventually gets through.
 */
export class TokenBucket {
  private readonly rate: RateLimit;
  private readonly clock: () => number;
  private tokens: number;
  private refilledAt: number;

  /**
   * Creates a token bucket that starts full, so that `rate.burst` events are allowed immediately.
   * @param clock A monotonic clock in milliseconds.
   */
  constructor(rate: RateLimit, clock: () => number = () => performance.now()) {
    this.rate = rate;
    this.clock = clock;
    this.tokens = rate.burst;
    this.refilledAt = clock();
  }

  /** Takes tokens for an event. Returns false if too few are left, so the limit is exceeded. */
  take(count = 1): boolean {
    this.refill();
    if (this.tokens < count) return false;
    this.tokens -= count;
    return true;
  }

  /** Takes tokens even if too few are left. Returns the milliseconds until the debt is paid. */
  borrow(count: number): number {
    this.refill();
    this.tokens -= count;
    return (1000 * Math.max(0, -this.tokens)) / this.rate.perSecond;
  }

  /**
   * Puts one token back into the bucket, so that the last event does not count against the rate
   * limit.
   */
  refund(): void {
    this.tokens += 1;
  }

  private refill(): void {
    const { burst, perSecond } = this.rate;
    const now = this.clock();
    this.tokens = Math.min(burst, this.tokens + ((now - this.refilledAt) * perSecond) / 1000);
    this.refilledAt = now;
  }
}

/**
 * Rate-limits a WebSocket. Every incoming message, ping and pong takes one token from the token
 * bucket. When the bucket is empty, the socket is closed with `terminate()`. Calling `close()`
 * instead would keep reading data until the peer finished the close handshake.
 */
export function enforceRateLimit(bucket: TokenBucket, socket: WebSocket): void {
  for (const event of ['message', 'ping', 'pong'])
    socket.on(event, () => {
      if (!bucket.take()) socket.terminate();
    });
}
