import { setTimeout as sleep } from 'node:timers/promises';
import { start } from '../pictures/in-terminal.mjs';
import { median } from './measure.mjs';

/** Changes in a stretch of time, and the seconds between them: a learner who types fast. */
const [changes, apart] = [6, 10];
/** Percent of an emulated node's processor that watching may take. */
const allowed = 10;

/**
 * What `halab watch` costs the nodes, at rest and while the cluster is changed, against no watch; and how long a change takes to
 * the screen. The lab must be up, with a cluster. @returns the cost when changes go on, as a part of what is allowed.
 */
export async function watch({ lab, say }) {
  const { watchLab } = await import('../../dist/session/open.js');
  const { shell } = await watchLab(lab);
  const run = async (machine, script) => {
    const { exitCode, stdout, stderr } = await shell.runAsRoot(machine, script);
    if (exitCode !== 0) throw new Error(`${machine}: ${stderr}`);
    return stdout;
  };
  /** Each node's ticks: user, nice, system, idle, and so on (proc_stat(5)). */
  const ticks = () =>
    Promise.all(
      ['node1', 'node2'].map(async (name) =>
        (await run(name, 'head -1 /proc/stat')).match(/\d+/g).slice(0, 7).map(Number),
      ),
    );
  const percentBusy = async (work) => {
    const before = await ticks();
    await work();
    return (await ticks()).map((after, node) => {
      const spent = after.map((count, at) => count - before[node][at]);
      return 100 * (1 - (spent[3] + spent[4]) / spent.reduce((sum, count) => sum + count));
    });
  };
  const delays = [];
  /** With a window, each change waits until it is on the screen. */
  const change = async (count, seconds, window = null) => {
    for (let turn = 0; turn < count; turn++) {
      const next = sleep(seconds * 1000);
      const [how, shown] =
        turn % 2 === 0
          ? ['--update on', /^Pacemaker .*maintenance/m]
          : ['--delete', /^Pacemaker (?!.*maintenance)/m];
      await run('node1', `crm_attribute --node node1 --name maintenance ${how}`);
      const made = performance.now();
      await window?.shows(shown);
      if (window !== null) delays.push((performance.now() - made) / 1000);
      await next;
    }
  };
  const both = async (window) => {
    const atRest = await percentBusy(() => sleep(changes * apart * 1000));
    const atFirst = await percentBusy(() => change(changes, apart, window));
    // These spend what was saved up for looks (src/live/pace.ts); the window says so.
    if (window !== null) await Promise.all([change(30, 2), window.shows(/again in \d+ s/)]);
    return {
      'at rest': atRest,
      [`in the first ${changes * apart} s with a change every ${apart} s`]: atFirst,
      'when that goes on':
        window === null ? atFirst : await percentBusy(() => change(changes, apart)),
    };
  };
  const without = await both(null);
  const window = start(['--lab', lab, 'watch']);
  const watched = await window
    .shows(/^Pacemaker .*online/m)
    .then(() => both(window))
    .finally(() => window.program.kill());
  const inWords = (figures, unit) => figures.map((one) => `${one.toFixed(1)} ${unit}`).join(', ');
  const costs = Object.entries(watched).map(([when, busy]) => {
    say(`${when} the nodes work ${inWords(busy, '%')}; unwatched ${inWords(without[when], '%')}`);
    return busy.map((percent, node) => percent - without[when][node]);
  });
  say(
    `a change is on the screen after ${inWords(delays, 's')}: median ${median(delays).toFixed(1)} s`,
  );
  return Math.max(...costs.at(-1)) / allowed;
}
