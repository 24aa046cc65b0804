/** Joins items as "a", "a and b" or "a, b and c". Returns "none" for an empty list. */
export function formatList(items: readonly string[]): string {
  if (items.length < 2) return items[0] ?? 'none';
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}
