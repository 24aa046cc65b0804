/**
 * How much unused budget can accumulate. Under emulation this covers about ten polls, which is
 * enough to follow a failover closely.
 */
const BURST_BUDGET_SECONDS = 120;

/**
 * The maximum budget that one poll is charged. A slower poll spent its time waiting for a hung node
 * or a busy host, not loading the guests.
 */
const MAX_POLL_COST_SECONDS = 20;

/**
 * Decides when to poll the machines next. Polling uses CPU time on the VMs, so on average it may
 * take only a fixed share of the elapsed time. This limit is called the budget.
 *
 * Unused budget accumulates. While some is left, a poll follows soon after each change. After that,
 * each poll waits until the average is back within the limit. Without changes, the pause is four
 * times what the limit requires, and at most one minute.
 */
export class PollScheduler {
  /** The number of milliseconds that count as one second. Tests lower it to run faster. */
  private readonly secondMs: number;
  private readonly share: number;
  /**
   * The times of the last reported change and of the last poll's start and end, in milliseconds.
   */
  private changedAt = 0;
  private startedAt = -1;
  private endedAt = 0;
  /** The time at which the budget has recovered from all polls so far. */
  private budgetRecoveredAt = Number.NEGATIVE_INFINITY;

  /**
   * Creates a scheduler whose first poll is due immediately.
   * @param secondMs The number of milliseconds that count as one second. Tests lower it.
   * @param percent The percentage of the VMs' time that monitoring may use. Polls get four fifths
   * of it. The rest is for the scripts that report changes from each VM.
   */
  constructor(secondMs: number, percent: number) {
    this.secondMs = secondMs;
    this.share = (0.8 * percent) / 100;
  }

  /**
   * Records that the cluster has changed or is about to change, so that the next poll comes soon.
   */
  markDirty(): void {
    this.changedAt = performance.now();
  }

  /** Clears the recorded timing of all earlier polls, so that the next poll is due immediately. */
  reset(): void {
    [this.startedAt, this.endedAt, this.budgetRecoveredAt] = [-1, 0, Number.NEGATIVE_INFINITY];
  }

  /**
   * Returns true if the cluster has changed since the last poll started, as recorded by
   * `markDirty`.
   */
  isDirty(): boolean {
    return this.changedAt > this.startedAt;
  }

  /**
   * Returns true if two conditions hold. First, no cluster change has been reported since the last
   * poll started. Second, halab has not exceeded its polling budget, which is the percentage of
   * time that it may spend polling the VMs.
   */
  isIdle(): boolean {
    return !this.isDirty() && this.budgetRecoveredAt <= performance.now();
  }

  /** Returns the time until the next poll is due. The result is negative if the poll is overdue. */
  getDelayMs(): number {
    const durationMs = this.endedAt - this.startedAt;
    const pauseMs = this.isDirty()
      ? this.clampPause(durationMs / 2)
      : this.getCooldownMs(4 * durationMs);
    return Math.max(this.endedAt + pauseMs, this.budgetRecoveredAt) - performance.now();
  }

  /**
   * Returns how long to pause after a query of the VMs that took `durationMs`. The pause limits the
   * load on the VMs. For example, if queries may use 10% of the time, a 2 s query is followed by a
   * 20 s pause. The pause is at least 1 s and at most 60 s.
   */
  getCooldownMs(durationMs: number): number {
    return this.clampPause(durationMs / this.share);
  }

  /**
   * Starts measuring how long a poll takes. The longer the poll takes, the later the next poll
   * runs.
   * @returns A function that ends the measurement. Call the function when the poll has finished,
   * unless you discard the poll's result.
   */
  startPoll(): () => void {
    const now = performance.now();
    return () => {
      this.startedAt = now;
      this.endedAt = performance.now();
      const costMs = Math.min(
        (this.endedAt - now) / this.share,
        MAX_POLL_COST_SECONDS * this.secondMs,
      );
      this.budgetRecoveredAt =
        Math.max(this.budgetRecoveredAt, now - BURST_BUDGET_SECONDS * this.secondMs) + costMs;
    };
  }

  private clampPause(pauseMs: number): number {
    return Math.min(Math.max(this.secondMs, pauseMs), 60 * this.secondMs);
  }
}
