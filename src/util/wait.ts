import { setTimeout as sleep } from 'node:timers/promises';
import { scaleTimeout } from './timeouts.ts';

/** Sleeps for the given time. Returns early, without throwing, when the signal aborts. */
export async function sleepUnlessAborted(durationMs: number, signal?: AbortSignal): Promise<void> {
  // The caller can tell from the signal that the sleep was aborted.
  await sleep(durationMs, undefined, { signal }).catch(() => {});
}

export interface WaitOptions {
  /** Time after which no further attempt starts. The first attempt always runs. */
  readonly timeoutMs: number;
  /**
   * Whether `timeoutMs` grows on a slow or busy host. The default is true. Pass false if the time
   * is a duration or a threshold that must be the same on every host.
   */
  readonly scale?: boolean;
  /**
   * Delay between attempts, or a function that computes it from the duration of the last attempt.
   */
  readonly intervalMs: number | ((attemptMs: number) => number);
  /** Stops the polling early. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Calls `poll` repeatedly until it returns a value other than null.
 * @returns That value, or null if the timeout expires or the signal aborts first.
 * @throws Any error that `poll` throws.
 */
export async function waitFor<T>(
  poll: () => Promise<T | null> | T | null,
  { timeoutMs, scale = true, intervalMs, signal }: WaitOptions,
): Promise<T | null> {
  const started = performance.now();
  for (;;) {
    const attemptStarted = performance.now();
    const result = await poll();
    if (result !== null) return result;
    const now = performance.now();
    const limitMs = scale ? scaleTimeout(timeoutMs) : timeoutMs;
    if (now - started >= limitMs || signal?.aborted === true) return null;
    const delayMs = typeof intervalMs === 'number' ? intervalMs : intervalMs(now - attemptStarted);
    try {
      await sleep(delayMs, undefined, signal === undefined ? {} : { signal });
    } catch {
      // The sleep was aborted. The caller owns the signal, so null is all that it needs.
      return null;
    }
  }
}
