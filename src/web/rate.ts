import type { WebSocket } from 'ws';

export interface Rate {
  /** How many may come at once, after a quiet time. */
  readonly atOnce: number;
  /** How many may come in the long run. */
  readonly perSecond: number;
}

/** How many more may come now (a token bucket). What is refused costs nothing, so that who tries again and again gets in again. */
export class Allowance {
  private readonly rate: Rate;
  private readonly clock: () => number;
  private left: number;
  private countedAt: number;

  /** `clock`: milliseconds, which never go back. */
  constructor(rate: Rate, clock: () => number = () => performance.now()) {
    this.rate = rate;
    this.clock = clock;
    this.left = rate.atOnce;
    this.countedAt = clock();
  }

  /** Counts one. @returns whether it may come. */
  take(): boolean {
    const { atOnce, perSecond } = this.rate;
    const now = this.clock();
    this.left = Math.min(atOnce, this.left + ((now - this.countedAt) * perSecond) / 1000);
    this.countedAt = now;
    if (this.left < 1) return false;
    this.left -= 1;
    return true;
  }

  /** The one that was just taken does not count. */
  giveBack(): void {
    this.left += 1;
  }
}

/** Cuts a socket off on which more is said than may be. A close in order would go on reading until the other side agrees. */
export function holdTo(allowance: Allowance, socket: WebSocket): void {
  for (const event of ['message', 'ping', 'pong'])
    socket.on(event, () => {
      if (!allowance.take()) socket.terminate();
    });
}
