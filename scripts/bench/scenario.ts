// Compares halab's own time per trial with a reset of the same VMs. That time runs from the start
// of the restore to the first fault, and from the end of the measurement to the verdict.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { $, tempdir } from 'zx';
import type { Report } from '../../src/app/scenarios/reports/report.ts';
import { mainScript } from '../../src/util/paths.ts';
import { assertLabNamesFree } from '../protect-labs.ts';
import { type BenchOptions, formatSeconds, measureMs, median } from './measure.ts';

const RUNS = 3;

/** Returns the overhead of a trial as a number of resets. */
export async function benchScenario({ lab, print }: BenchOptions): Promise<number> {
  const labName = `${lab}-scenario`;
  assertLabNamesFree(labName);
  const halab = (...args: string[]) =>
    $({ quiet: true })`${process.execPath} ${mainScript} --lab ${labName} --yes ${args}`;
  const outputDir = tempdir();
  try {
    await halab('scenario', 'up', 'keepalived');
    const resetMs: number[] = [];
    // Like the checks that end `halab reset`, `status` connects to the VMs and reads their state.
    const reset = () => halab('checkpoint', 'restore', 'start').then(() => halab('status'));
    for (let run = 0; run < RUNS; run++) resetMs.push(await measureMs(reset));
    await halab('destroy');
    const options = [
      '--trial',
      'control',
      '--repeat',
      `${RUNS + 1}`,
      '--output',
      outputDir,
      '--json',
    ];
    const { stdout, stderr } = await halab('scenario', 'run', 'keepalived', ...options);
    assert(!stderr.includes('"setup"'), 'The second command repeated the set-up.');
    // The first trial needs no restore.
    const overheadMs = (JSON.parse(stdout) as Report).results
      .slice(1)
      .map(({ seconds, measurements }) => 1000 * (seconds - (measurements?.seconds ?? 0)));
    print(`Resets: ${formatSeconds(resetMs)}. Overhead per trial: ${formatSeconds(overheadMs)}.`);
    return median(overheadMs) / median(resetMs);
  } finally {
    await halab('destroy');
    rmSync(outputDir, { recursive: true });
  }
}
