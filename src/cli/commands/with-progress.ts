import { recorded } from '../../lab/event-log.ts';
import type { Emit } from '../../util/events.ts';
import { showProgress } from '../terminal/progress.ts';
import { labOfThisRun } from '../terminal/which-lab.ts';

/**
 * Does long work, shows on standard error what it says of itself (as a line of JSON for each event with `json`), and notes
 * that in the file of the lab's events; `lab`: null when the work is about none, or notes its events itself.
 */
export async function withProgress<T>(
  json: boolean,
  work: (emit: Emit) => Promise<T>,
  lab: string | null = labOfThisRun(),
): Promise<T> {
  const progress = showProgress({
    stream: process.stderr,
    ...(json ? { mode: 'json' as const } : {}),
  });
  try {
    return await work(lab === null ? progress.emit : recorded(lab, progress.emit));
  } finally {
    progress.finish();
  }
}
