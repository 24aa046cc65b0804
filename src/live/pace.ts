/**
 * When the machines are to be looked at again. A look costs them their own time, so they rest for half as long as it took, then for
 * as long, and so on up to nine times; and for fifty times, a minute at most, while they tell of no change. That is where looks may
 * have a tenth of their time; where they may have less, each rest is so much longer.
 */
export class Pace {
  /** Milliseconds. */
  private readonly second: number;
  private readonly slowness: number;
  /** When a machine has told of a change last, when the last look began, and when it ended, in milliseconds. */
  private stirredAt = 0;
  private beganAt = -1;
  private endedAt = 0;
  /** How many looks there were without a longer rest. */
  private inARow = 0;

  /** `percent`: how much of the machines' time looks may have. */
  constructor(second: number, percent: number) {
    this.second = second;
    this.slowness = (100 / percent - 1) / 9;
  }

  /** Something has changed, or will. */
  stir(): void {
    this.stirredAt = performance.now();
  }

  /** The looks until now count for nothing: the next one is due. */
  forget(): void {
    [this.beganAt, this.endedAt, this.inARow] = [-1, 0, 0];
  }

  /** Whether something has changed since the last look began. */
  hasStirred(): boolean {
    return this.stirredAt > this.beganAt;
  }

  /** Milliseconds until the next look. */
  dueIn(): number {
    const pause = this.restAfter(this.took(), this.hasStirred() ? this.inARow / 2 : 50);
    return this.endedAt + pause - performance.now();
  }

  /** Milliseconds of rest after what took so many: under emulation so many times as long; a second at least, a minute at most. */
  restAfter(took: number, times: number): number {
    return Math.min(Math.max(this.second, times * this.weightOf(took)), 60 * this.second);
  }

  /** A look begins. @returns what is called when it has ended; one that has shown nothing does not end. */
  begin(): () => void {
    const now = performance.now();
    const isRested = now - this.endedAt > 10 * this.weightOf(this.took());
    this.inARow = isRested ? 1 : Math.min(this.inARow + 1, 18);
    return () => {
      this.beganAt = now;
      this.endedAt = performance.now();
    };
  }

  /** A fast machine that took longer than a fifth of a second has waited, as for a node that hangs: just then it is to be watched. */
  private weightOf(took: number): number {
    return took + (this.slowness - 1) * Math.min(took, this.second / 5);
  }

  private took(): number {
    return this.endedAt - this.beganAt;
  }
}
