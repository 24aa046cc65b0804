// This module has no imports, because the argument parser loads it before any command.

let interrupted = false;

/** Returns true if this process has received SIGINT (Ctrl-C) or SIGTERM. */
export const wasInterrupted = (): boolean => interrupted;

/**
 * Returns an AbortSignal that aborts on the first SIGINT or SIGTERM, so that work can stop cleanly.
 *
 * A second SIGINT exits the process immediately with code 130. A second SIGTERM is ignored, because
 * it may be a duplicate. Under `npm start`, a SIGTERM sent to the process group reaches halab
 * twice: once directly, and once forwarded by npm.
 */
export function createInterruptSignal(): AbortSignal {
  const controller = new AbortController();
  const onSignal = (signal: NodeJS.Signals): void => {
    if (signal === 'SIGINT' && controller.signal.aborted) process.exit(130);
    interrupted = true;
    controller.abort();
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return controller.signal;
}
