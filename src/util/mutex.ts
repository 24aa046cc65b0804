/** Runs `work` after all previously submitted work has finished. */
export type Mutex = <T>(work: () => Promise<T>) => Promise<T>;

/**
 * Creates a mutex that runs asynchronous functions one at a time, in order of submission. A
 * function that fails does not block the next one.
 */
export function createMutex(): Mutex {
  let previous: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = previous.then(work);
    previous = result.catch(() => undefined);
    return result;
  };
}
