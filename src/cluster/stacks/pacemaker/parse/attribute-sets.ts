import { isSetApplicable, type RuleSubject } from './rules.ts';
import { parseScore } from './score.ts';
import { findChildren, flattenElements, type XmlElement } from './xml.ts';

/** Returns the element that an id-ref points to, or the element itself if it is not a reference. */
export type ResolveReference = (element: XmlElement) => XmlElement;

export function createReferenceResolver(cib: XmlElement): ResolveReference {
  const byId = new Map<string, XmlElement>();
  for (const element of flattenElements(cib)) {
    const { id } = element.attributes;
    if (id !== undefined) byId.set(`${element.name} ${id}`, element);
  }
  return (element) => byId.get(`${element.name} ${element.attributes['id-ref']}`) ?? element;
}

/**
 * Merges CIB attribute sets (such as `<meta_attributes>`) into one map of names to values. If
 * several sets define the same name, the set whose ID equals `options.first` has priority.
 * Otherwise, the set with the higher score wins. If the scores are equal, the later set wins. The
 * value "#default" unsets a name. This follows make_pairs and populate_hash in Pacemaker 3.0.0,
 * lib/pengine/rules.c.
 */
export function mergeAttributeSets(
  sets: readonly XmlElement[],
  resolve: ResolveReference,
  { first, subject = null }: { first?: string; subject?: RuleSubject | null } = {},
): Record<string, string> {
  const merged: Record<string, string> = {};
  const applicableSets = sets.map(resolve).filter((set) => isSetApplicable(set, subject));
  const rank = (set: XmlElement): number =>
    set.attributes.id === first ? Number.POSITIVE_INFINITY : parseScore(set.attributes.score);
  // Pacemaker collects the sets in reverse order and then sorts them with a stable sort.
  const sorted = applicableSets
    .reverse()
    .sort((a, b) => (rank(a) === rank(b) ? 0 : rank(b) > rank(a) ? 1 : -1));
  for (const pair of sorted.flatMap((set) => findChildren(set, 'nvpair'))) {
    const target = resolve(pair);
    // A reference to an nvpair may override its name.
    const name = pair.attributes.name ?? target.attributes.name;
    const { value } = target.attributes;
    if (name === undefined || value === undefined) continue;
    if (value.toLowerCase() === '#default') delete merged[name];
    else if (!(name in merged)) merged[name] = value;
  }
  return merged;
}
