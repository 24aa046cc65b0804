import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listLabNames } from '../../../src/lab/state/lab.ts';
import { withLock } from '../../../src/util/lock.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

it('reports a lab that fails to start in every reporter', async () => {
  const file = join(halab.home, 'reports', 'smoke.xml');
  const reporterArgs = ['--reporter', 'tap', '--reporter', `junit:${file}`];
  const { code, output } = await halab.run('smoke', 'node-setup', ...reporterArgs);
  expect(code).toBe(3);
  expect(output).toContain('not ok 1 - smoke: runs to completion');
  expect(output).toMatch(/node-setup: task .*SKIP skipped because its lab stopped early/);
  expect(readFileSync(file, 'utf8')).toMatch(/<testsuite name="smoke" tests="1" failures="1"/);
});

it.each([
  [['junit:'], 'The report file name is missing. Use --reporter junit:FILE'],
  [['html'], 'Allowed formats are tap, junit, json'],
  [['tap', 'json'], 'Only one reporter can write to standard output'],
  [['tap:one', 'json:one'], 'Another reporter already writes to one'],
])('rejects the reporters %j before running any lesson', async (reporters, message) => {
  const options = reporters.flatMap((reporter) => ['--reporter', reporter]);
  expect(await halab.run('smoke', ...options)).toMatchObject({
    code: 2,
    output: expect.stringContaining(message),
  });
});

it.each(['--incidents', '--exams'])(
  'completes the report of %s if the lab is busy',
  async (mode) => {
    const { code, output } = await withLock('smoke', 'a test', () => halab.run('smoke', mode));
    expect(code).toBe(3);
    expect(output).toMatch(/not ok 1 - smoke: runs to completion.*SKIP.* 1\.\.\d+/);
  },
);

it.each(['node-setup', '--exams'])(
  'deletes the lab that "smoke %s --keep" left',
  { tags: 'slow' },
  async (subject) => {
    await halab.run('smoke', subject, '--keep');
    expect(listLabNames()).toEqual(['smoke']);
    await halab.run('smoke', 'node-setup');
    expect(listLabNames()).toEqual([]);
  },
);
