import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { Interrupted } from '../../util/interruption.ts';
import { createProgressRenderer, type SharedScreen } from './progress.ts';

/**
 * Runs a long operation that the user can interrupt, and shows its progress on stdout. The first
 * Ctrl-C or SIGTERM triggers the operation's AbortSignal, so that the operation can stop cleanly. A
 * second Ctrl-C or SIGTERM ends the process immediately.
 * @param operation The work to run. The operation can use its `screen` argument to show a pager in
 * place of the progress display. `screen` is null if stdout cannot be redrawn, as with a pipe.
 * @throws Interrupted if the user stopped the operation.
 */
export async function runInterruptibly<T>(
  operation: (emit: Emit, signal: AbortSignal, screen: SharedScreen | null) => Promise<T>,
): Promise<T> {
  const progress = createProgressRenderer({ stream: process.stdout });
  const controller = new AbortController();
  const stop = (): void => {
    if (controller.signal.aborted) {
      progress.finish();
      process.exit(ExitCode.interrupted);
    }
    controller.abort();
    progress.emit({
      type: 'note',
      code: 'stopping',
      text: 'Stopping cleanly. Press Ctrl-C again to exit immediately.',
    });
  };
  process.on('SIGINT', stop);
  process.on('SIGTERM', stop);
  try {
    const result = await operation(progress.emit, controller.signal, progress.screen);
    if (controller.signal.aborted) throw new Interrupted();
    return result;
  } catch (error) {
    // An error during the clean stop must still be reported. The interruption itself is no error.
    if (controller.signal.aborted && isInterruption(error)) {
      throw new Interrupted(error instanceof HalabError ? error.message : '');
    }
    throw error;
  } finally {
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
    progress.finish();
  }
}

const isInterruption = (error: unknown): boolean =>
  error instanceof Interrupted ||
  (error instanceof HalabError && error.exitCode === ExitCode.interrupted) ||
  (error instanceof Error && error.name === 'AbortError');
