import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Shell } from '../../src/lab/state/machine.ts';
import { findActivityProblem, watchActivity } from '../../src/trial/activity.ts';
import { onAbort } from '../../src/util/interruption.ts';
import { tryReadText } from '../../src/util/read-file.ts';
import { loadShellScript } from '../../src/util/shell-script.ts';
import { unreachable } from '../support/in-memory-lab.ts';
import { until } from '../support/wait.ts';

/** Watches the nodes "a" and "b". `report` delivers a line at a time in seconds. */
function watch(count = 1) {
  const listeners = new Map<string, ((line: string) => void) | undefined>();
  const shell: Shell = {
    runAsRoot: (node, _, { onLine, signal } = {}) => {
      listeners.set(node, onLine);
      return new Promise((resolve) => onAbort(signal, () => resolve(unreachable)));
    },
  };
  const activity = watchActivity(shell, ['a', 'b'], { count });
  const clock = vi.spyOn(Date, 'now');
  onTestFinished(async () => {
    clock.mockRestore();
    await activity.stop();
  });
  const report = (at: number, node: string, line: string): void => {
    clock.mockReturnValue(at * 1000);
    listeners.get(node)?.(line);
  };
  return { activity, report };
}

it('does not extend a period across a silence', () => {
  const { activity, report } = watch();
  for (const at of [1, 2, 30, 31]) report(at, 'a', 'yes');
  expect(activity.periods).toEqual([
    { node: 'a', from: 1, until: 2 },
    { node: 'a', from: 30, until: 31 },
  ]);
  expect([...activity.stalledNodes]).toEqual(['a']);
});

it('counts a new boot ID as a boot', () => {
  const { activity, report } = watch();
  for (const [at, line] of ['yes 1f', 'no 1f', 'no 2e', 'yes 2e'].entries()) report(at, 'a', line);
  expect(activity.boots).toEqual([{ node: 'a', at: 2 }]);
  expect(activity.listNodes('active')).toEqual(['a']);
});

it.each([
  [1, 'yes no', null],
  [1, 'yes yes', 'a and b are active at once.'],
  [1, 'no no', 'No node is active.'],
  [1, 'yes', 'b does not report whether it is active.'],
  [2, 'yes yes', null],
  [2, 'yes no', 'Only 1 of 2 nodes are active.'],
])('expects %i active nodes, and judges the reports "%s"', (count, lines, problem) => {
  const { activity, report } = watch(count);
  for (const [index, line] of lines.split(' ').entries()) report(1, index ? 'b' : 'a', line);
  expect(findActivityProblem(activity)).toBe(problem);
});

// The script needs bash 4, which macOS lacks.
describe.skipIf(process.platform !== 'linux')('watch-active.sh', { tags: 'slow' }, () => {
  it('kills a probe that blocks, reports "no", and continues', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'halab-active-'));
    const command = `echo >> runs
case $(wc -l < runs) in
  2) sh -c 'echo $$ > pid; exec sleep 600' | cat ;;
  4) exit 3 ;;
esac`;
    const script = loadShellScript('trial/scripts/watch-active.sh', { address: '', command });
    const child = spawn('bash', ['-c', script], { cwd: dir });
    onTestFinished(async () => {
      if (child.kill()) await once(child, 'exit');
      rmSync(dir, { recursive: true, maxRetries: 5 });
    });
    const lines: string[] = [];
    for await (const line of createInterface(child.stdout)) if (lines.push(line) === 4) break;
    const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    expect(lines).toEqual(['yes', 'no', 'yes', 'no'].map((answer) => `${answer} ${bootId}`));
    const pid = readFileSync(join(dir, 'pid'), 'utf8').trim();
    // A zombie has an empty command line.
    await until(() => expect(tryReadText(`/proc/${pid}/cmdline`) ?? '').toBe(''));
  });
});
