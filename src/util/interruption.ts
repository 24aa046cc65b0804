import { ExitCode, HalabError } from './errors.ts';

/** Thrown when the user cancels with Ctrl-C or Ctrl-D, or closes the terminal. */
export class Interrupted extends Error {}

/**
 * Calls `listener` once when the signal aborts, or immediately if it has already aborted. A plain
 * event listener would miss a Ctrl-C that arrived between two steps.
 * @returns A function that removes the listener.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined) return () => {};
  if (signal.aborted) {
    listener();
    return () => {};
  }
  signal.addEventListener('abort', listener, { once: true });
  return () => signal.removeEventListener('abort', listener);
}

/**
 * Creates the error (exit code 130) to throw when the user presses Ctrl-C while a lab is starting.
 * @param cause The error that the interrupted operation threw, if any.
 */
export const interruptedError = (cause?: unknown): HalabError =>
  new HalabError('Interrupted. None of your work is lost.', {
    next: 'Run the same command again to continue.',
    exitCode: ExitCode.interrupted,
    ...(cause === undefined ? {} : { cause }),
  });

/**
 * Throws if `signal` has been aborted. Long operations call this function between steps.
 * @param createError Creates the error to throw. The default is the error for pressing Ctrl-C while
 * a lab is starting.
 */
export function throwIfAborted(
  signal: AbortSignal | undefined,
  createError: () => Error = interruptedError,
): void {
  if (signal?.aborted === true) throw createError();
}

/** Resolves when the signal aborts, or at once if it has already aborted. */
export const waitForAbort = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => onAbort(signal, () => resolve()));

/**
 * Runs `work`, but stops waiting for it when the signal aborts. The work itself is not cancelled.
 * @param createError See `throwIfAborted`.
 * @throws HalabError (exit 130) if the signal aborts before the work has ended.
 */
export async function raceWithAbort<Value>(
  work: () => Promise<Value>,
  signal: AbortSignal | undefined,
  createError: () => Error = interruptedError,
): Promise<Value> {
  throwIfAborted(signal, createError);
  let removeListener = (): void => {};
  const aborted = new Promise<never>((_, reject) => {
    removeListener = onAbort(signal, () => reject(createError()));
  });
  return Promise.race([aborted, work()]).finally(removeListener);
}
