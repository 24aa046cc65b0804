import { holdsFor, type Subject } from './rules.ts';
import { score } from './score.ts';
import { childrenOf, everyElement, type XmlElement } from './xml.ts';

/** The element that a reference means, or the element itself. */
export type Find = (element: XmlElement) => XmlElement;

export function referencesOf(cib: XmlElement): Find {
  const byId = new Map<string, XmlElement>();
  for (const element of everyElement(cib)) {
    const { id } = element.attributes;
    if (id !== undefined) byId.set(`${element.name} ${id}`, element);
  }
  return (element) => byId.get(`${element.name} ${element.attributes['id-ref']}`) ?? element;
}

/**
 * The name-value pairs of some sets. As in Pacemaker 3.0.0 (lib/pengine/rules.c, make_pairs and populate_hash) the set
 * `first` comes first, then the higher score, then, of equal scores, the one that is listed last; the first value of a name
 * counts, and "#default" takes it away again.
 */
export function values(
  sets: readonly XmlElement[],
  find: Find,
  { first, subject = null }: { first?: string; subject?: Subject | null } = {},
): Record<string, string> {
  const found: Record<string, string> = {};
  const applying = sets.map(find).filter((set) => holdsFor(set, subject));
  const rank = (set: XmlElement): number =>
    set.attributes.id === first ? Number.POSITIVE_INFINITY : score(set.attributes.score);
  // It collects them back to front before it sorts them, and the sort keeps what is equal in its order.
  const sorted = applying
    .reverse()
    .sort((a, b) => (rank(a) === rank(b) ? 0 : rank(b) > rank(a) ? 1 : -1));
  for (const pair of sorted
    .flatMap((set) => childrenOf(set, 'nvpair'))
    .map((pair) => ({ pair, found: find(pair) }))) {
    // A reference to a pair may give it another name.
    const name = pair.pair.attributes.name ?? pair.found.attributes.name;
    const { value } = pair.found.attributes;
    if (name === undefined || value === undefined) continue;
    if (value.toLowerCase() === '#default') delete found[name];
    else if (!(name in found)) found[name] = value;
  }
  return found;
}
