import { afterEach, beforeEach, expect, it } from 'vitest';
import { type OwnHalab, ownHalab } from './halab.ts';

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

it.each([
  [['help'], 'How it works: halab help lab | providers | boxes | courses'],
  [['help', 'providers'], 'Providers: where the machines run'],
  [['help', 'box', 'show'], 'Usage: halab box show'],
  [['--help'], 'How it works: halab help'],
])('halab %j', async (words, text) => {
  const { code, said } = await halab.run(...words);
  expect(said).toContain(text);
  expect(code).toBe(0);
});
