/** Seconds' worth of allowance that can be saved up: under emulation some ten looks, enough to follow a failover closely. */
const savings = 120;

/** Seconds' worth of it that a look costs at most. One that took longer has waited, for a node that hangs or a busy computer. */
const dearest = 20;

/**
 * When the machines are to be looked at again. A look costs them their own time, of which looks are allowed a share. While something
 * is left of what was saved up, one follows soon after each change; then each waits until it is paid for. While the machines tell of no
 * change they rest for four times as long as that takes, a minute at most.
 */
export class Pace {
  /** Milliseconds. */
  private readonly second: number;
  private readonly share: number;
  /** When a machine has told of a change last, when the last look began, and when it ended, in milliseconds. */
  private stirredAt = 0;
  private beganAt = -1;
  private endedAt = 0;
  /** When all looks until now are paid for. */
  private paidAt = Number.NEGATIVE_INFINITY;

  /** `percent`: how much of the machines' time may go to being watched. A fifth of that is left to their beats. */
  constructor(second: number, percent: number) {
    this.second = second;
    this.share = (0.8 * percent) / 100;
  }

  /** Something has changed, or will. */
  stir(): void {
    this.stirredAt = performance.now();
  }

  /** The looks until now count for nothing: the next one is due. */
  forget(): void {
    [this.beganAt, this.endedAt, this.paidAt] = [-1, 0, Number.NEGATIVE_INFINITY];
  }

  /** Whether something has changed since the last look began. */
  hasStirred(): boolean {
    return this.stirredAt > this.beganAt;
  }

  /** Whether nothing has changed, and nothing is owed: there is time for something else. */
  isIdle(): boolean {
    return !this.hasStirred() && this.paidAt <= performance.now();
  }

  /** Milliseconds until the next look. */
  dueIn(): number {
    const took = this.endedAt - this.beganAt;
    const pause = this.hasStirred() ? this.limited(took / 2) : this.restAfter(4 * took);
    return Math.max(this.endedAt + pause, this.paidAt) - performance.now();
  }

  /** Milliseconds of rest that pay for what took so many. */
  restAfter(took: number): number {
    return this.limited(took / this.share);
  }

  /** A look begins. @returns what is called when it has ended; one that has shown nothing does not end. */
  begin(): () => void {
    const now = performance.now();
    return () => {
      this.beganAt = now;
      this.endedAt = performance.now();
      const price = Math.min((this.endedAt - now) / this.share, dearest * this.second);
      this.paidAt = Math.max(this.paidAt, now - savings * this.second) + price;
    };
  }

  private limited(pause: number): number {
    return Math.min(Math.max(this.second, pause), 60 * this.second);
  }
}
