import { expect, it } from 'vitest';
import { pickBySeed } from '../../../src/course/model/seed.ts';
import {
  filterIncidents,
  findUnsolvedSeed,
  pickIncident,
} from '../../../src/course/progress/select-incident.ts';
import { loadShopIncidents } from '../../fixtures/shop.ts';

const incidents = loadShopIncidents(1);
const seeds = Array.from({ length: 100 }, (_, index) => index + 1);

it('selects the same items on every host, so that learners can share a seed', () => {
  const digits = [...'0123456789'];
  expect([1, 2, 3, 4, 5].map((seed) => pickBySeed(digits, seed, 'primary')).join('')).toBe('05855');
  expect(loadShopIncidents(1)).toEqual(incidents);
});

it('varies the cause, the node and the values independently', () => {
  const variants = seeds.map((seed) => {
    const { id, primary, hints } = pickIncident(loadShopIncidents(seed), seed);
    return `${id} ${primary} ${hints[2]}`;
  });
  // "ban" has three values, "typo" has none, and each runs on either node.
  expect(new Set(variants).size).toBe(8);
});

it('prefers an unsolved incident, and repeats one only if all are solved', () => {
  const select = (solved: string[]) =>
    new Set(
      seeds.map((seed) => pickIncident(incidents, findUnsolvedSeed(incidents, solved, seed)).id),
    );
  expect(select(['shop/ban', 'other/typo'])).toEqual(new Set(['typo']));
  expect(select(['shop/ban', 'shop/typo'])).toEqual(new Set(['ban', 'typo']));
});

it.each([
  [{ name: 'shop-down' }, ['ban', 'typo']],
  [{ name: 'typo' }, ['typo']],
  [{ name: 'shop-down', level: 'easy' as const }, ['ban']],
])('filters by %j', (filter, ids) => {
  expect(filterIncidents(incidents, filter).map(({ id }) => id)).toEqual(ids);
});

it('suggests a ticket for an unknown name, but never an incident', () => {
  expect(() => filterIncidents(incidents, { name: 'shop-dwn' })).toThrow('"shop-down"');
  expect(() => filterIncidents(incidents, { name: 'tipo' })).toThrow(/^(?!.*typo).*"tipo"/);
  expect(() => filterIncidents(incidents, { level: 'medium' })).toThrow('no medium incidents');
});
