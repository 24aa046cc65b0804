import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { complete } from '../../../src/cli/complete.ts';
import { createLabState, labExists, writeLab } from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

// Tests the commands other than `halab scenario` in the lab of a scenario, which has no course.

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
  writeLab(createLabState('scenario', { purpose: 'scenario', complete: true }));
});
afterEach(() => halab.remove());

const run = (line: string) => halab.run('--lab', 'scenario', '--yes', ...line.split(' '));

it.each(['learn', 'check', 'reset'])('refuses the course command "%s"', async (line) => {
  expect(await run(line)).toEqual({ code: 2, output: expect.stringContaining('has no lessons') });
});

it.each([
  ['status', 'holds the cluster of a scenario'],
  ['watch --once', 'node1'],
  ['down', 'The VMs are shut down'],
  ['shell node1 -- true', ''],
  ['fault hang', 'the machine is unreachable'],
  ['fault --undo', 'nothing to undo'],
  ['checkpoint list', 'no checkpoints'],
  ['checkpoint restore mine', 'does not exist'],
  ['checkpoint delete mine', 'There is no checkpoint'],
  ['doctor', 'Operating system'],
  ['ssh-config', 'Host node1'],
])('runs "%s" without a course', async (line, text) => {
  const { output } = await run(line);
  expect(output).toContain(text);
  expect(output).not.toMatch(/has no lessons|internal error/i);
});

it('completes machines, but no lessons', async () => {
  expect(await complete(['--lab', 'scenario', 'shell', ''])).toContain('node1');
  expect(await complete(['--lab', 'scenario', 'reset', ''])).toBe('');
});

it('writes a report, and deletes the lab', async () => {
  expect(await run(`report ${join(halab.home, 'report.tar.gz')}`)).toMatchObject({ code: 0 });
  expect(await run('destroy')).toMatchObject({ code: 0 });
  expect(labExists('scenario')).toBe(false);
});
