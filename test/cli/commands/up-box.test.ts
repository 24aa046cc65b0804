import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { labExists } from '../../../src/lab/lab.ts';
import { writeSmallBox } from '../../lab/small-box.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

it('takes no other box than the one whose hash is given', async () => {
  const file = join(halab.home, 'stick', 'my.box');
  writeSmallBox(file, { kind: 'virtualbox' });
  const other = 'ab'.repeat(32);
  const { code, said } = await halab.run('up', '--box', file, '--sha256', other);
  expect(code).toBe(3);
  expect(said).toMatch(/it is another one: its SHA-256 is [0-9a-f]{64}, not abab/);
  expect(labExists('default')).toBe(false);
});

it('wants to be told the box that a hash is for', async () => {
  const { code, said } = await halab.run('up', '--sha256', 'ab'.repeat(32));
  expect(code).toBe(2);
  expect(said).toContain('--sha256 is for a box that --box names.');
});
