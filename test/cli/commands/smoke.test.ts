import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type OwnHalab, ownHalab } from './halab.ts';

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

it('a smoke whose lab does not come up says so in each of its reports', async () => {
  const file = join(halab.home, 'reports', 'smoke.xml');
  const to = ['--reporter', 'tap', '--reporter', `junit:${file}`];
  const { code, said } = await halab.run('smoke', 'meet-your-machines', ...to);
  expect(code).toBe(3);
  expect(said).toContain('not ok 1 - smoke: goes on to the end');
  expect(said).toMatch(/meet-your-machines: task .*SKIP not played, since its lab did not go on/);
  expect(readFileSync(file, 'utf8')).toMatch(/<testsuite name="smoke" tests="1" failures="1"/);
});

it.each([
  [['junit:'], 'Name the file: junit:FILE'],
  [['html'], 'Allowed: tap, junit, json'],
  [['tap', 'json'], 'One alone can go to standard output'],
  [['tap:one', 'json:one'], 'Another one goes to one already'],
])('the reports %j are refused before anything is played', async (named, why) => {
  const options = named.flatMap((one) => ['--reporter', one]);
  expect(await halab.run('smoke', ...options)).toMatchObject({
    code: 2,
    said: expect.stringContaining(why),
  });
});
