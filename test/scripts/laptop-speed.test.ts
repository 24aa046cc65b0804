import { spawnSync } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { judgeBoots } from '../../scripts/laptop-speed/boots.ts';
import { buildClockCommand } from '../../scripts/laptop-speed/clock.ts';
import { findProcesses } from '../../src/util/command-line.ts';
import { until } from '../support/wait.ts';

describe('judgeBoots', () => {
  it('counts a run whose boots took at most 5 s', () => {
    expect(judgeBoots([2.94, 5])).toEqual({
      speed: 'reached',
      message: 'Laptop speed: reached. The guests measured 2 boots of 2.9 to 5.0 s.',
    });
  });

  it('does not count a run with one slower boot', () => {
    expect(judgeBoots([3, 5.2, 3])).toMatchObject({
      speed: 'not-reached',
      message: expect.stringContaining('LAPTOP_SPEED_FACTOR'),
    });
  });

  it('does not claim laptop speed without a boot', () => {
    expect(judgeBoots([]).speed).toBe('unknown');
  });
});

const canCompile = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

describe.skipIf(!canCompile)('the slowed clock', { tags: 'slow' }, () => {
  const clockFile = join(homedir(), 'clock');

  /** Runs JavaScript on the clock, and returns the JSON that it prints. */
  async function evaluate(code: string): Promise<number[]> {
    const [program = '', ...args] = buildClockCommand(clockFile, '50');
    return JSON.parse((await execa(program, [...args, process.execPath, '-e', code])).stdout);
  }

  const computeForOneSecond = `
    const started = process.cpuUsage();
    let last = 0, stepsBack = 0;
    while (process.cpuUsage(started).user + process.cpuUsage(started).system < 1e6) {
      const now = performance.now();
      if (now < last) stepsBack++;
      last = now;
    }`;

  // The daemon ends by itself after the last process on its clock.
  afterAll(() =>
    until(() => {
      const daemons = findProcesses('clock-daemon').filter(({ args }) => args.includes(clockFile));
      expect(daemons).toEqual([]);
    }),
  );

  it('slows down while a process computes, and never runs backwards', async () => {
    const [elapsedMs, stepsBack] = await evaluate(`
      const startedMs = Date.now();
      ${computeForOneSecond}
      console.log([Date.now() - startedMs, stepsBack]);`);
    expect(elapsedMs).toBeLessThan(900);
    expect(stepsBack).toBe(0);
  });

  it('gives a child process the same time, and ends its wait by that time', async () => {
    const wait = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200)';
    const [before = 0, inChild = 0, after = 0] = await evaluate(`
      ${computeForOneSecond}
      const before = Date.now();
      const output = child_process.execFileSync(process.execPath, ['-p', '${wait}, Date.now()']);
      console.log([before, Number(output), Date.now()]);`);
    expect(inChild).toBeGreaterThanOrEqual(before + 199);
    expect(inChild).toBeLessThanOrEqual(after);
  });
});
