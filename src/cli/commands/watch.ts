import { createWatcher, type Watcher } from '../../app/live/leader-election.ts';
import { openPollerSession, Poller } from '../../app/live/poller.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import { type GlobalOptions, getLabName, print, printJson } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { runInBackground, runInForeground } from '../spawn-self.ts';
import { canUseFullScreen } from '../terminal/full-screen.ts';
import { renderLabView } from '../terminal/lab-view.ts';
import { detectStyle } from '../terminal/style.ts';
import { WatchScreen } from '../terminal/watch.ts';

/**
 * Shows a live view of the lab until the user quits. With `--once` or `--json`, prints the current
 * state and exits.
 */
export async function runWatchCommand(
  global: GlobalOptions,
  options: { once: boolean; json: boolean },
  watcher?: Watcher,
): Promise<ExitCode> {
  const labName = getLabName(global);
  const isOnce = options.once || options.json;
  if (!isOnce && !canUseFullScreen())
    throw usageError(
      'The live view needs a terminal with at least eight rows.',
      `To print the current state once: ${halabCommand(labName, 'watch --once')}`,
    );
  const interrupted = createInterruptSignal();
  const source =
    watcher ??
    // Poll directly for a one-off view, because another client's last result may be out of date.
    (isOnce ? new Poller(await openPollerSession(labName)) : await createWatcher(labName));
  const done = new AbortController();
  const signal = AbortSignal.any([interrupted, done.signal]);
  const watchEnded = source.watch(signal).finally(() => done.abort());
  // Prevent an unhandled rejection until the promise is awaited below.
  watchEnded.catch(() => {});
  try {
    if (isOnce) await printOnce(source, labName, options, signal);
    else await showFullScreen(source, labName, signal);
  } finally {
    done.abort();
    await watchEnded;
  }
  return interrupted.aborted ? ExitCode.interrupted : ExitCode.success;
}

/** How long `--once` waits for the first poll. An unresponsive VM can use up all of this time. */
const FIRST_POLL_TIMEOUT_MS = 40_000;

async function printOnce(
  watcher: Pick<Watcher, 'getView'>,
  labName: string,
  { json }: { json: boolean },
  signal: AbortSignal,
): Promise<void> {
  const getFirstView = () => {
    const view = watcher.getView();
    return (view.polledAt ?? view.pausedReason) === null ? null : view;
  };
  const view = await waitFor(getFirstView, {
    timeoutMs: FIRST_POLL_TIMEOUT_MS,
    intervalMs: 100,
    signal,
  });
  // The signal aborts on Ctrl-C or when the watcher fails, and the caller handles both.
  if (view === null && signal.aborted) return;
  if (view === null)
    throw new HalabError('Timed out while reading the state of the lab.', {
      reason: `After ${scaleTimeout(FIRST_POLL_TIMEOUT_MS) / 1000} s, some VMs had still not responded. As far as halab knows, these VMs are powered on, so they may be slow or hung.`,
      next: halabCommand(labName, 'status'),
    });
  if (json) printJson(view);
  else print(renderLabView(view, detectStyle(process.stdout), Number.POSITIVE_INFINITY).join('\n'));
}

async function showFullScreen(
  watcher: Pick<Watcher, 'getView' | 'onChange'>,
  labName: string,
  signal: AbortSignal,
): Promise<void> {
  const screen = new WatchScreen({
    getView: () => watcher.getView(),
    run: (args) => runInForeground(labName, args),
    runInBackground: (args) => runInBackground(labName, args),
  });
  watcher.onChange = () => screen.scheduleRepaint();
  await screen.show(signal);
}
