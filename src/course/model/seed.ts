import { createHash } from 'node:crypto';

/**
 * Selects one item of a list by a seed. The same seed, purpose and list give the same item on every
 * host. Different purposes give independent choices.
 * @throws Error if the list is empty.
 */
export function pickBySeed<Item>(items: readonly Item[], seed: number, purpose: string): Item {
  const hash = createHash('sha256').update(`${seed}:${purpose}`).digest().readUInt32BE();
  const item = items[hash % items.length];
  if (item === undefined) throw new Error(`Internal error: there is no ${purpose} to select.`);
  return item;
}
