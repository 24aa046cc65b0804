import { Observer, sessionOfOnlooker } from '../../app/live/observer.ts';
import { type Watcher, watcherOf } from '../../app/live/watcher.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { waitFor } from '../../util/wait.ts';
import { canFill } from '../terminal/full-screen.ts';
import { renderLabNow } from '../terminal/lab-picture.ts';
import { styleOf } from '../terminal/style.ts';
import { LabWindow } from '../terminal/watch.ts';
import { type GlobalOptions, labName, say, sayJson } from './context.ts';
import { interruption } from './ctrl-c.ts';
import { runBeside, runHere } from './itself.ts';

/** Shows a lab as it is, again and again, until the user leaves; with `once` or `json` as it is now, and no more. */
export async function watch(
  global: GlobalOptions,
  options: { once: boolean; json: boolean },
  watcher?: Watcher,
): Promise<ExitCode> {
  const name = labName(global);
  const isOnce = options.once || options.json;
  if (!isOnce && !canFill())
    throw usageError(
      'To watch a lab takes a terminal, of eight rows or more.',
      'See it once: halab watch --once',
    );
  const interrupted = interruption();
  const watching =
    watcher ??
    // What another window was told last may be older than the question.
    (isOnce ? new Observer(await sessionOfOnlooker(name)) : await watcherOf(name));
  const done = new AbortController();
  const signal = AbortSignal.any([interrupted, done.signal]);
  const ended = watching.watch(signal).finally(() => done.abort());
  // It is awaited below; until then nobody else looks whether it has failed.
  ended.catch(() => {});
  try {
    if (isOnce) await glance(watching, options, signal);
    else await fill(watching, name, signal);
  } finally {
    done.abort();
    await ended;
  }
  return interrupted.aborted ? ExitCode.interrupted : ExitCode.success;
}

/** Milliseconds in which a lab is seen once: a machine that hangs is waited for that long. */
const glanceWithin = 40_000;

async function glance(
  watcher: Pick<Watcher, 'now'>,
  { json }: { json: boolean },
  signal: AbortSignal,
): Promise<void> {
  const look = () => {
    const now = watcher.now();
    return (now.seenAt ?? now.blind) === null ? null : now;
  };
  const now = await waitFor(look, { timeoutMs: glanceWithin, intervalMs: 100, signal });
  // Who has ended the watching knows why, or throws it.
  if (now === null && signal.aborted) return;
  if (now === null)
    throw new HalabError('The lab was not seen.', {
      reason: `Not all machines were heard or known to be off within ${glanceWithin / 1000} s.`,
      next: 'halab status',
    });
  if (json) sayJson(now);
  else say(renderLabNow(now, styleOf(process.stdout), Number.POSITIVE_INFINITY).join('\n'));
}

async function fill(
  watcher: Pick<Watcher, 'now' | 'onChange'>,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const window = new LabWindow({
    now: () => watcher.now(),
    run: (words) => runHere(name, words),
    runBeside: (words) => runBeside(name, words),
  });
  watcher.onChange = () => window.paintSoon();
  await window.show(signal);
}
