import { setTimeout as sleep } from 'node:timers/promises';
import { start } from '../pictures/in-terminal.ts';
import { median } from './measure.ts';

/** Changes in a stretch of time, and the seconds between them: a learner who types fast. */
const [changes, apart] = [6, 10];
/** Percent of an emulated node's processor that watching may take. */
const allowed = 10;

/**
 * What `halab watch` costs the nodes, at rest and while the cluster is changed, against no watch; and how long a change takes to
 * the screen. The lab must be up, with a cluster. @returns the cost when changes go on, as a part of what is allowed.
 */
export async function watch({ lab, say }) {
  const { watchLab } = await import('../../src/app/session/open.ts');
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
  const atRest = () => percentBusy(() => sleep(30_000));
  const changing = (window) => percentBusy(() => change(changes, apart, window));
  // Each figure stands next to the one that it is compared with: this computer's mood changes within minutes.
  const unwatched = { changing: await changing(), atRest: await atRest() };
  const window = start(['--lab', lab, 'watch']);
  const watched = {};
  try {
    await window.shows(/^Pacemaker .*online/m);
    watched.atRest = await atRest();
    watched.atFirst = await changing(window);
    // These spend what is left of the savings for looks (src/app/live/pace.ts); the window says so.
    await Promise.all([change(10, 2), window.shows(/again in \d+ s/)]);
    watched.later = await changing();
  } finally {
    window.program.kill();
  }
  const inWords = (figures, unit) => figures.map((one) => `${one.toFixed(1)} ${unit}`).join(', ');
  const cost = (when, busy, without) => {
    say(`${when} the nodes work ${inWords(busy, '%')}; unwatched ${inWords(without, '%')}`);
    return Math.max(...busy.map((percent, node) => percent - without[node]));
  };
  cost('at rest', watched.atRest, unwatched.atRest);
  cost(`in the first minute with a change every ${apart} s`, watched.atFirst, unwatched.changing);
  say(
    `a change is on the screen after ${inWords(delays, 's')}: median ${median(delays).toFixed(1)} s`,
  );
  return cost('when that goes on', watched.later, await changing()) / allowed;
}
