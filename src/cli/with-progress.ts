import { withEventLog } from '../lab/state/event-log.ts';
import type { Emit } from '../util/events.ts';
import { createProgressRenderer } from './terminal/progress.ts';

interface ProgressOptions {
  /** The lab whose event log receives the events. Null if there is none or `work` logs them. */
  readonly labName: string | null;
  /** Prints each event as a line of JSON. */
  readonly json?: boolean;
}

/**
 * Runs a long operation. The operation's progress events are displayed on stderr and written to the
 * lab's event log.
 */
export async function withProgress<T>(
  { labName, json = false }: ProgressOptions,
  work: (emit: Emit) => Promise<T>,
): Promise<T> {
  const progress = createProgressRenderer({
    stream: process.stderr,
    ...(json ? { mode: 'json' as const } : {}),
  });
  try {
    return await work(labName === null ? progress.emit : withEventLog(labName, progress.emit));
  } finally {
    progress.finish();
  }
}
