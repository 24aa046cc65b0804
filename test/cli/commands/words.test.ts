import { readdirSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type OwnHalab, ownHalab } from './halab.ts';

let halab: OwnHalab;
beforeEach(() => {
  halab = ownHalab();
});
afterEach(() => halab.remove());

describe('halab words', () => {
  it('tells all of them without a lab, and makes none', async () => {
    const { code, said } = await halab.run('words');
    expect(code).toBe(0);
    expect(said).toMatch(/CIB: .* quorum: Enough votes .* XPath: /);
    expect(readdirSync(halab.home)).toEqual(['cache']);
  });

  it('tells one, by another of its names and of several words too', async () => {
    const stonith = await halab.run('words', 'stonith');
    expect(stonith.code).toBe(0);
    expect(stonith.said).toMatch(/^fencing \(STONITH\): .* The lesson about it: \S+/);
    expect(stonith.said).not.toContain('quorum:');
    expect((await halab.run('words', 'split', 'brain')).said).toMatch(/^split brain: /);
  });

  it('prints JSON for a script', async () => {
    const { said } = await halab.run('words', 'dc', '--json');
    expect(JSON.parse(said)).toMatchObject({ word: 'DC', lesson: 'first-cluster' });
    expect(JSON.parse((await halab.run('words', '--json')).said).length).toBeGreaterThan(30);
  });

  it('names the nearest word when there is none, and ends with 2', async () => {
    const { code, said } = await halab.run('words', 'Qorum');
    expect(code).toBe(2);
    expect(said).toContain('The course has no word "Qorum". Did you mean "quorum"?');
    expect((await halab.run('words', 'zebra')).said).toContain('no word "zebra". Next:');
  });
});
