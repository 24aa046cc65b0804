import { vi } from 'vitest';

/**
 * Timeout for anything that a test waits for. It is generous, so that it catches events that never
 * happen without failing on a busy host.
 */
export const TEST_TIMEOUT_MS = 120_000;

/** Retries an assertion until it passes, and returns its result. */
export const until = <T>(assertion: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(assertion, { timeout: TEST_TIMEOUT_MS, interval: 20 });
