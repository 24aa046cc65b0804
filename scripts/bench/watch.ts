import { setTimeout as sleep } from 'node:timers/promises';
import { openSessionWithoutRecovery } from '../../src/app/saved-work/open.ts';
import { type HalabTerminal, startHalab } from '../terminal/start-halab.ts';
import { type BenchOptions, median } from './measure.ts';

/** One minute of changes, at the pace of a learner who types fast. */
const [changes, intervalSeconds] = [6, 10];
/** The share of an emulated node's CPU that `halab watch` may use. */
const MAX_CPU_PERCENT = 10;

/**
 * Measures the CPU load that `halab watch` adds to the nodes, while the cluster is idle and while
 * it changes, and how long a change takes to appear. The lab needs a running cluster.
 * @returns The load under continuous changes, as a fraction of MAX_CPU_PERCENT.
 */
export async function benchWatch({ lab, print }: BenchOptions): Promise<number> {
  const { shell } = await openSessionWithoutRecovery(lab, () => {});
  const run = async (machine: string, script: string) => {
    const { exitCode, stdout, stderr } = await shell.runAsRoot(machine, script);
    if (exitCode !== 0) throw new Error(`${machine}: ${stderr}`);
    return stdout;
  };
  /** Reads each node's CPU ticks: user, nice, system, idle and so on (proc_stat(5)). */
  const readTicks = () =>
    Promise.all(
      ['node1', 'node2'].map(async (name) =>
        (await run(name, 'head -1 /proc/stat')).split(/\s+/).slice(1, 8).map(Number),
      ),
    );
  const measureCpuPercent = async (work: () => Promise<unknown>) => {
    const before = await readTicks();
    await work();
    return (await readTicks()).map((after, node) => {
      const spent = after.map((count, index) => count - (before[node]?.[index] ?? NaN));
      const [, , , idle = NaN, iowait = NaN] = spent;
      return 100 * (1 - (idle + iowait) / spent.reduce((sum, count) => sum + count));
    });
  };
  const delays: number[] = [];
  /** Toggles maintenance mode on node1. With a viewer, waits until each change is on its screen. */
  const change = async (count: number, seconds: number, viewer?: HalabTerminal) => {
    for (let index = 0; index < count; index++) {
      const next = sleep(seconds * 1000);
      const [option, shown] =
        index % 2 === 0
          ? ['--update on', /^Pacemaker .*maintenance/m]
          : ['--delete', /^Pacemaker (?!.*maintenance)/m];
      await run('node1', `crm_attribute --node node1 --name maintenance ${option}`);
      const made = performance.now();
      await viewer?.shows(shown);
      if (viewer !== undefined) delays.push((performance.now() - made) / 1000);
      await next;
    }
  };
  const measureIdle = () => measureCpuPercent(() => sleep(30_000));
  const measureChanging = (viewer?: HalabTerminal) =>
    measureCpuPercent(() => change(changes, intervalSeconds, viewer));
  // Take each measurement next to its baseline, because the host's speed drifts within minutes.
  const unwatched = { changing: await measureChanging(), idle: await measureIdle() };
  const viewer = startHalab(['--lab', lab, 'watch']);
  const watched = { idle: [] as number[], atFirst: [] as number[], later: [] as number[] };
  try {
    await viewer.shows(/^Pacemaker .*online/m);
    watched.idle = await measureIdle();
    watched.atFirst = await measureChanging(viewer);
    // Use up the polling burst budget (src/app/live/poll-scheduler.ts). The screen reports that.
    await Promise.all([change(10, 2), viewer.shows(/next in \d+ s/)]);
    watched.later = await measureChanging();
  } finally {
    viewer.program.kill();
  }
  const formatFigures = (figures: number[], unit: string) =>
    figures.map((figure) => `${figure.toFixed(1)} ${unit}`).join(', ');
  const reportCost = (when: string, busy: number[], without: number[]) => {
    print(
      `${when}, the nodes' CPU load is ${formatFigures(busy, '%')}; without watch it is ${formatFigures(without, '%')}`,
    );
    return Math.max(...busy.map((percent, node) => percent - (without[node] ?? NaN)));
  };
  reportCost('while idle', watched.idle, unwatched.idle);
  reportCost(
    `in the first minute with a change every ${intervalSeconds} s`,
    watched.atFirst,
    unwatched.changing,
  );
  print(
    `a change appears after ${formatFigures(delays, 's')}; median ${median(delays).toFixed(1)} s`,
  );
  return (
    reportCost('after the burst budget is used up', watched.later, await measureChanging()) /
    MAX_CPU_PERCENT
  );
}
