import { setTimeout as sleep } from 'node:timers/promises';
import { spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { main, median } from './measure.mjs';

/** Changes in a stretch of time, and the seconds between them: a learner who types fast. */
const [changes, apart] = [4, 10];
const stretch = changes * apart * 1000;

/** `halab watch` in a terminal of 80 by 24. */
function watching(lab) {
  const size = { cols: 80, rows: 24 };
  const terminal = new xterm.Terminal({ ...size, allowProposedApi: true });
  const program = spawn(process.execPath, [main, '--lab', lab, 'watch'], size);
  program.onData((data) => terminal.write(data));
  const line = (_, row) => terminal.buffer.active.getLine(row).translateToString();
  const screen = () => Array.from({ length: size.rows }, line).join('\n');
  return {
    async until(pattern, isThere) {
      for (const end = Date.now() + 60_000; pattern.test(screen()) !== isThere; await sleep(50))
        if (Date.now() > end) throw new Error(`${pattern}: no change in a minute:\n${screen()}`);
    },
    end: () => program.kill(),
  };
}

/**
 * What `halab watch` costs the nodes, at rest and while the cluster is changed, against no watch; and how long a change takes to
 * the screen. The lab must be up, with a cluster. @returns the cost when changes go on, in percent of a node's processor.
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
  const change = async (window) => {
    for (let turn = 0; turn < changes; turn++) {
      const next = sleep(apart * 1000);
      const isOn = turn % 2 === 0;
      const how = isOn ? '--update on' : '--delete';
      await run('node1', `crm_attribute --node node1 --name maintenance ${how}`);
      const made = performance.now();
      await window?.until(/^Pacemaker .*maintenance/m, isOn);
      if (window !== null) delays.push((performance.now() - made) / 1000);
      await next;
    }
  };
  const both = async (window) => {
    const atRest = await percentBusy(() => sleep(stretch));
    const atFirst = await percentBusy(() => change(window));
    // This spends some of what was saved up for looks (src/live/pace.ts), perhaps not all. Nobody waits for the screen: the changes keep their pace.
    if (window !== null) await change(null);
    return {
      'at rest': atRest,
      [`in the first ${stretch / 1000} s with a change every ${apart} s`]: atFirst,
      'when that goes on': window === null ? atFirst : await percentBusy(() => change(null)),
    };
  };
  const without = await both(null);
  const window = watching(lab);
  const watched = await window
    .until(/^Pacemaker .*online/m, true)
    .then(() => both(window))
    .finally(window.end);
  const inWords = (figures, unit) => figures.map((one) => `${one.toFixed(1)} ${unit}`).join(', ');
  const costs = Object.entries(watched).map(([when, busy]) => {
    say(`${when} the nodes work ${inWords(busy, '%')}; unwatched ${inWords(without[when], '%')}`);
    return busy.map((percent, node) => percent - without[when][node]);
  });
  say(
    `a change is on the screen after ${inWords(delays, 's')}: median ${median(delays).toFixed(1)} s`,
  );
  return Math.max(...costs.at(-1));
}
