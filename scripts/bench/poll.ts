import { readFileSync } from 'node:fs';
import { $ } from 'zx';
import { openSessionWithoutRecovery } from '../../src/app/saved-work/open.ts';
import { observe } from '../../src/cluster/observe.ts';
import { listCourseUnits } from '../../src/course/model/units.ts';
import { buildSshCommand } from '../../src/lab/ssh/ssh.ts';
import { getEventLogFile } from '../../src/lab/state/event-log.ts';
import { mainScript } from '../../src/util/paths.ts';
import { type BenchOptions, measureAlternately, median } from './measure.ts';

const RUNS = 9;
/** The time that `halab check --now` may take in addition to its poll. */
const MAX_OVERHEAD_SECONDS = 0.4;

/** The baseline: the cheapest way to read the cluster's status and configuration. */
const baselineScript = 'crm_mon --output-as=xml && cat /var/lib/pacemaker/cib/cib.xml';

/**
 * Compares `halab check --now` and a full poll with the baseline, over the same SSH connections.
 * The poll is measured with and without the nodes' cached status. The lab needs a running cluster,
 * and its next task must be unsolved.
 * @returns The time of the check divided by that of the baseline.
 */
export async function benchPoll({ lab, print }: BenchOptions): Promise<number> {
  const { lab: opened, shell, course } = await openSessionWithoutRecovery(lab, () => {});
  const nodes = opened.machines.filter(({ role }) => role === 'node');
  // With an open stdin, ssh would wait for input.
  const run = $({ stdio: ['ignore', 'pipe', 'pipe'], quiet: true });
  const readBaseline = () =>
    Promise.all(
      nodes.map(
        ({ name }) => run`${buildSshCommand(opened, name, [baselineScript], ['-l', 'root'])}`,
      ),
    );
  const check = async () => {
    const { exitCode } =
      await run`${process.execPath} ${mainScript} --lab ${lab} check --now`.nothrow();
    if (exitCode === 0)
      throw new Error(
        'The next task is solved, so each check polls twice. Run `halab reset` and try again.',
      );
    if (exitCode !== 1) throw new Error(`halab check exited with code ${exitCode}. Is the lab up?`);
  };
  const poll = () => observe(shell, nodes, { units: listCourseUnits(course) });
  const clearCache = () =>
    Promise.all(nodes.map(({ name }) => shell.runAsRoot(name, 'rm -f /run/halab-status')));
  await check(); // Opens the SSH connections before the measurement.
  const jobs = [readBaseline, clearCache, poll, poll, clearCache, check] as const;
  const [baselineRuns, , uncachedRuns, cachedRuns, , checkRuns] = await measureAlternately(
    RUNS,
    jobs,
    async (job) => {
      const began = Date.now();
      await job();
      return { began, ended: Date.now() };
    },
  );
  const events = readFileSync(getEventLogFile(lab), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const pollTimesMs = checkRuns.map(({ began, ended }) => {
    const polls = events
      .filter(({ type }) => type === 'observed')
      .map(({ at, seconds }) => ({ from: Date.parse(at) - seconds * 1000, to: Date.parse(at) }))
      .filter(({ to }) => to >= began && to <= ended);
    if (polls.length === 0) throw new Error('halab check did not poll the VMs.');
    return Math.max(...polls.map(({ to }) => to)) - Math.min(...polls.map(({ from }) => from));
  });
  const getDurationMs = ({ began, ended }: { began: number; ended: number }) => ended - began;
  const overheadSeconds =
    median(checkRuns.map((run, index) => getDurationMs(run) - (pollTimesMs[index] ?? NaN))) / 1000;
  const checkMs = median(checkRuns.map(getDurationMs));
  const baselineMs = median(baselineRuns.map(getDurationMs));
  print(`baseline: ${(baselineMs / 1000).toFixed(2)} s (medians of ${RUNS})`);
  for (const [when, runs] of [
    ['after a change', uncachedRuns],
    ['without a change', cachedRuns],
  ] as const) {
    const medianMs = median(runs.map(getDurationMs));
    const figures = `${(medianMs / 1000).toFixed(2)} s, ${(medianMs / baselineMs).toFixed(1)} times the baseline`;
    print(`full poll of both nodes, ${when}: ${figures}`);
  }
  print(`halab check --now, after a change: ${(checkMs / 1000).toFixed(2)} s`);
  print(`time spent polling: ${(median(pollTimesMs) / 1000).toFixed(2)} s`);
  print(
    `overhead: ${overheadSeconds.toFixed(2)} s, ${overheadSeconds <= MAX_OVERHEAD_SECONDS ? 'within' : 'above'} the target of ${MAX_OVERHEAD_SECONDS} s`,
  );
  return checkMs / baselineMs;
}
