import { vi } from 'vitest';

/** Longest time for something that a test waits for, in milliseconds: to find what never comes, not a computer that has much else to do. */
export const patience = 120_000;

/** Waits until an expectation holds. @returns what it gives. */
export const until = <T>(what: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(what, { timeout: patience, interval: 20 });
