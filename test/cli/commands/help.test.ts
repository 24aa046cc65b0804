import { afterEach, beforeEach, expect, it } from 'vitest';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

it.each([
  [['help'], 'Help topics: halab help lab | providers | boxes | images | courses | incidents'],
  [['help', 'providers'], 'Providers: where the machines run'],
  [['help', 'box', 'show'], 'Usage: halab box show'],
  [['--help'], 'Help topics: halab help'],
])('prints the matching help for halab %j', async (args, text) => {
  const { code, output } = await halab.run(...args);
  expect(output).toContain(text);
  expect(code).toBe(0);
});
