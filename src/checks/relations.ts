// Reduces groups, plain constraints and resource sets to relations between two primitives.
// Sources: Pacemaker Explained, "Resource Constraints"; Pacemaker 3.0.0,
// lib/pacemaker/pcmk_sched_colocation.c, pcmk_sched_ordering.c and pcmk_sched_group.c.

import type { Cib, CibConstraint, CibResource } from '../cluster/pacemaker-state.ts';
import { normalizeRole } from '../cluster/stacks/pacemaker/parse/role.ts';
import { parseScore } from '../cluster/stacks/pacemaker/parse/score.ts';
import { getAncestors } from './cluster-view.ts';
import { defineMessages, type Message, type Strings } from './messages.ts';
import { getMetaAttribute } from './meta.ts';
import { parseBoolean } from './settings.ts';

/**
 * A colocation or an ordering between two primitives. In a colocation, `from` depends on `to`,
 * which is placed first. In an ordering, the action of `from` precedes the action of `to`.
 */
export interface Relation {
  /** The ID of the constraint or group that defines the relation. */
  readonly constraint: string;
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** The reason why Pacemaker does not always enforce the relation, or null if it is mandatory. */
  readonly notMandatoryReason: Message | null;
}

/** One side of a relation. */
export interface Endpoint {
  /** The ID of a primitive. */
  readonly id: string;
  /**
   * In a colocation, the role, or null for any role. In an ordering, the action, such as "start".
   */
  readonly qualifier: string | null;
}

type Attributes = Readonly<Record<string, string | undefined>>;
type ResourceSet = CibConstraint['sets'][number];
type Pair<T> = readonly [T, T];

const message = defineMessages({
  'constraint.has-rule': () =>
    'The constraint has a rule, so it only applies while that rule matches.',
  'constraint.no-score': () =>
    'The constraint has no score or a score of 0, so Pacemaker ignores it.',
  'constraint.finite-score': ({ value: score }: Strings<'value'>) =>
    `The constraint's score is ${score}, not INFINITY, so it is only a preference.`,
  'constraint.node-attribute': ({ attribute }: Strings<'attribute'>) =>
    `The constraint sets node-attribute=${attribute}, so the resources may run on different nodes that have the same value for that attribute.`,
  'constraint.require-any': () =>
    'The constraint has require-all=false, so the later resources wait for only one resource of the first resource set, not for all of them.',
  'constraint.optional': () =>
    'The constraint is optional (kind=Optional or score=0), so it only applies when Pacemaker starts both resources at the same time.',
  'constraint.serialize': () =>
    'The constraint has kind=Serialize, which prevents simultaneous starts but allows either order.',
  'constraint.asymmetrical': () =>
    'The constraint has symmetrical=false, so it orders the start of the resources but not their stop.',
});

/**
 * Returns the primitive resources inside the group or clone with the given ID, in configuration
 * order. For the ID of a primitive, returns just that primitive. For an unknown ID, returns [].
 */
function getPrimitives(cib: Cib, id: string): CibResource[] {
  const container = cib.resources.find((resource) => resource.id === id);
  if (container === undefined) return [];
  if (container.kind === 'primitive') return [container];
  return cib.resources.filter(
    (resource) =>
      resource.kind === 'primitive' &&
      getAncestors(cib, resource).some((ancestor) => ancestor.id === id),
  );
}

/**
 * Returns the resource group with the given ID. If the ID belongs to a clone, returns the group
 * inside that clone. Returns undefined if there is no such group.
 */
const findGroup = (cib: Cib, id: string): CibResource | undefined =>
  cib.resources.find(
    (resource) => resource.kind === 'group' && (resource.id === id || resource.parent === id),
  );

/**
 * Returns the mandatory relations between consecutive members of every resource group. For example,
 * a group with the members a, b and c starts a before b and b before c, and keeps b with a and c
 * with b.
 * @param option The boolean meta attribute of groups that enables this kind of relation. For
 * example, if the name is "ordered", groups with ordered=false are skipped.
 */
const getGroupRelations = (cib: Cib, option: 'collocated' | 'ordered'): Relation[] =>
  cib.resources
    .filter((group) => group.kind === 'group' && isGroupOptionEnabled(cib, group, option))
    .flatMap(({ id }) => {
      const members = getEndpoints(cib, id, option === 'ordered' ? 'start' : undefined);
      return getAdjacentPairs(members).map(([earlier, later]) => {
        const [from, to] = option === 'ordered' ? [earlier, later] : [later, earlier];
        return { constraint: id, from, to, notMandatoryReason: null };
      });
    });

const isGroupOptionEnabled = (cib: Cib, group: CibResource, option: string): boolean =>
  parseBoolean(getMetaAttribute(group, option, cib) ?? 'true') !== false;

/**
 * Returns every colocation in the CIB as a relation between two primitive resources. Both resource
 * groups and colocation constraints define colocations. Constraints with a negative score, which
 * keep resources apart, are left out.
 */
export function getColocations(cib: Cib): Relation[] {
  const fromGroups = getGroupRelations(cib, 'collocated');
  const fromConstraints = cib.constraints
    .filter(({ kind }) => kind === 'colocation')
    .flatMap((constraint) =>
      expandColocation(cib, expandTemplatesAndTags(cib, constraint, 'rsc', 'with-rsc')),
    );
  return [...fromGroups, ...fromConstraints];
}

function expandColocation(cib: Cib, constraint: CibConstraint): Relation[] {
  const { id, attributes, sets } = constraint;
  const relate = (
    dependent: string | undefined,
    primary: string | undefined,
    roles: Pair<string | undefined>,
    scoreText: string | undefined,
  ): Relation[] => {
    if (parseScore(scoreText) < 0) return [];
    const notMandatoryReason = explainNonMandatoryColocation(constraint, scoreText);
    return getAllPairs(
      getColocationEndpoints(cib, dependent, roles[0], 'first'),
      getColocationEndpoints(
        cib,
        primary,
        roles[1],
        notMandatoryReason === null ? 'last' : 'first',
      ),
    ).map(([from, to]) => ({ constraint: id, from, to, notMandatoryReason }));
  };
  if (sets.length === 0) {
    return relate(
      attributes.rsc,
      attributes['with-rsc'],
      [attributes['rsc-role'], attributes['with-rsc-role']],
      attributes.score,
    );
  }
  const withinSets = sets.filter(isSequential).flatMap(({ attributes: set, resources }) => {
    // Each member depends on the previous one, unless the legacy ordering attribute reverses that.
    const isLikeGroup = (set.ordering ?? 'group').toLowerCase() === 'group';
    return getAdjacentPairs(resources).flatMap(([earlier, later]) =>
      isLikeGroup
        ? relate(later, earlier, [set.role, set.role], set.score ?? attributes.score)
        : relate(earlier, later, [set.role, set.role], set.score ?? attributes.score),
    );
  });
  // Between sets the direction is reversed: each set depends on the next one.
  const betweenSets = getAdjacentPairs(sets).flatMap(([earlier, later]) => {
    const dependents = isSequential(earlier) ? earlier.resources.slice(0, 1) : earlier.resources;
    const primaries = isSequential(later) ? later.resources.slice(-1) : later.resources;
    return getAllPairs(dependents, primaries).flatMap(([dependent, primary]) =>
      relate(
        dependent,
        primary,
        [earlier.attributes.role, later.attributes.role],
        attributes.score,
      ),
    );
  });
  return [...withinSets, ...betweenSets];
}

const isSequential = ({ attributes }: ResourceSet): boolean =>
  parseBoolean(attributes.sequential ?? 'true') !== false;

/**
 * Returns the reason why a colocation constraint is not mandatory, such as a score below INFINITY.
 * Returns null if the constraint always keeps its resources on the same node.
 */
function explainNonMandatoryColocation(
  { attributes, hasRules }: CibConstraint,
  scoreText: string | undefined,
): Message | null {
  if (hasRules) return message('constraint.has-rule');
  if (scoreText === undefined || parseScore(scoreText) === 0) return message('constraint.no-score');
  if (parseScore(scoreText) !== Number.POSITIVE_INFINITY)
    return message('constraint.finite-score', { value: scoreText });
  const attribute = attributes['node-attribute'] ?? '#uname';
  return attribute === '#uname' ? null : message('constraint.node-attribute', { attribute });
}

/**
 * Returns the primitive resources for A or B in a colocation constraint "A with B". If A or B is a
 * group, the constraint applies to only one member of that group. Returns an empty list for a group
 * with collocated=false.
 * @param groupMember Which member of a group to return. Pacemaker uses the first member of group A
 * and the last member of group B (pcmk_sched_group.c).
 */
function getColocationEndpoints(
  cib: Cib,
  id: string | undefined,
  roleName: string | undefined,
  groupMember: 'first' | 'last',
): Endpoint[] {
  const endpoints = getEndpoints(cib, id, roleName);
  const group = findGroup(cib, id ?? '');
  if (group === undefined) return endpoints;
  if (!isGroupOptionEnabled(cib, group, 'collocated')) return [];
  return groupMember === 'first' ? endpoints.slice(0, 1) : endpoints.slice(-1);
}

/**
 * Returns every ordering in the CIB as a relation between two primitive resources, such as "start
 * A, then start B". Both resource groups and order constraints define orderings.
 */
export function getOrderings(cib: Cib): Relation[] {
  const fromGroups = getGroupRelations(cib, 'ordered');
  const fromConstraints = cib.constraints
    .filter(({ kind }) => kind === 'order')
    .flatMap((constraint) =>
      expandOrdering(cib, expandTemplatesAndTags(cib, constraint, 'first', 'then')),
    );
  return [...fromGroups, ...fromConstraints];
}

function expandOrdering(cib: Cib, { id, attributes, sets, hasRules }: CibConstraint): Relation[] {
  const relate = (
    pairs: readonly Pair<Endpoint>[],
    notMandatoryReason: Message | null,
  ): Relation[] =>
    pairs.map(([from, to]) => ({
      constraint: id,
      from,
      to,
      notMandatoryReason: hasRules ? message('constraint.has-rule') : notMandatoryReason,
    }));
  if (sets.length === 0) {
    const firstAction = attributes['first-action'] ?? 'start';
    const thenAction = attributes['then-action'] ?? firstAction;
    return relate(
      getAllPairs(
        getEndpoints(cib, attributes.first, firstAction),
        getEndpoints(cib, attributes.then, thenAction),
      ),
      explainNonMandatoryOrdering(attributes),
    );
  }
  const expandedSets = sets.map((set) => ({
    ...set,
    members: set.resources.map((member) =>
      getEndpoints(cib, member, set.attributes.action ?? 'start'),
    ),
  }));
  const withinSets = expandedSets
    .filter(isSequential)
    .flatMap((set) =>
      getAdjacentPairs(set.members).flatMap(([earlier, later]) =>
        relate(
          getAllPairs(earlier, later),
          explainNonMandatoryOrdering(mergeSetAttributes(set.attributes, attributes)),
        ),
      ),
    );
  const betweenSets = getAdjacentPairs(expandedSets).flatMap(([earlier, later]) => {
    const requiresAny =
      earlier.resources.length > 1 &&
      parseBoolean(earlier.attributes['require-all'] ?? 'true') === false;
    return relate(
      getAllPairs(earlier.members.flat(), later.members.flat()),
      requiresAny ? message('constraint.require-any') : explainNonMandatoryOrdering(attributes),
    );
  });
  return [...withinSets, ...betweenSets];
}

/**
 * Returns the attributes that apply to a resource set (a `resource_set` element) in an order
 * constraint. The set inherits the constraint's `kind`, `score` and `symmetrical` attributes,
 * unless the set defines its own.
 */
function mergeSetAttributes(
  set: Attributes,
  { kind, score: scoreText, symmetrical }: Attributes,
): Attributes {
  const inherited = set.kind === undefined ? { kind, score: scoreText } : {};
  return { ...inherited, symmetrical, ...set };
}

/**
 * Returns the reason why an order constraint is not always enforced, such as kind=Optional or
 * symmetrical=false. Returns null if it is enforced for both start and stop. An invalid `kind`
 * counts as Mandatory. If `kind` is unset, a score of 0 means Optional.
 */
function explainNonMandatoryOrdering({
  kind,
  score: scoreText,
  symmetrical,
}: Attributes): Message | null {
  if (
    kind === 'Optional' ||
    (kind === undefined && scoreText !== undefined && parseScore(scoreText) === 0)
  ) {
    return message('constraint.optional');
  }
  if (kind === 'Serialize') return message('constraint.serialize');
  return parseBoolean(symmetrical ?? 'true') === false ? message('constraint.asymmetrical') : null;
}

/**
 * Expands a resource ID from a constraint into a list of primitive resources. A group or clone
 * expands to the primitives that it contains. A primitive expands to itself.
 * @param qualifier The role or action from the constraint, such as "Promoted" or "start". It is
 * added to every item in the list.
 */
const getEndpoints = (
  cib: Cib,
  id: string | undefined,
  qualifier: string | undefined,
): Endpoint[] =>
  getPrimitives(cib, id ?? '').map((primitive) => ({
    id: primitive.id,
    qualifier: normalizeQualifier(qualifier),
  }));

/**
 * Normalises a role or action name from a constraint. For example, the legacy role "Master" becomes
 * "Promoted". Returns null, which stands for any role, if the name is "Started" or undefined.
 */
const normalizeQualifier = (qualifier: string | undefined): string | null =>
  qualifier === undefined || /^started$/i.test(qualifier) ? null : normalizeRole(qualifier);

/**
 * Returns a copy of a constraint in which resource templates and tags are expanded. A template or
 * tag represents several resources, so its ID is replaced with the IDs of those resources.
 * Pacemaker does the same (pcmk__tag_to_set, pcmk__expand_tags_in_sets).
 */
function expandTemplatesAndTags(
  cib: Cib,
  constraint: CibConstraint,
  firstKey: 'rsc' | 'first',
  secondKey: 'with-rsc' | 'then',
): CibConstraint {
  const { attributes, sets } = constraint;
  if (sets.length > 0) {
    const expanded = sets.map((set) => ({
      ...set,
      resources: set.resources.flatMap((id) => resolveTemplateOrTag(cib, id) ?? [id]),
    }));
    return { ...constraint, sets: expanded };
  }
  const sides = [firstKey, secondKey].map((key) => {
    const id = attributes[key] ?? '';
    return { key, id, resources: resolveTemplateOrTag(cib, id) };
  });
  if (sides.every(({ resources }) => resources === null)) return constraint;
  // A template or tag on both sides is not supported, so the constraint relates nothing.
  if (sides.every(({ resources }) => resources !== null))
    return { ...constraint, attributes: {}, sets: [] };
  const qualifierKey = firstKey === 'rsc' ? 'role' : 'action';
  return {
    ...constraint,
    sets: sides.map(({ key, id, resources }) => {
      const qualifier = attributes[`${key}-${qualifierKey}`];
      return {
        attributes: {
          sequential: 'false',
          ...(qualifier === undefined ? {} : { [qualifierKey]: qualifier }),
        },
        resources: resources ?? [id],
      };
    }),
  };
}

/**
 * Returns the IDs of the resources that a resource template or tag stands for. Returns null if `id`
 * is not the ID of a template or tag.
 */
function resolveTemplateOrTag(cib: Cib, id: string): readonly string[] | null {
  if (cib.resources.some((resource) => resource.id === id)) return null;
  const fromTemplate = cib.resources
    .filter(({ template }) => template === id)
    .map((resource) => resource.id);
  return fromTemplate.length > 0 ? fromTemplate : (cib.tags?.[id] ?? null);
}

/** Returns every pair of one item from `left` and one from `right` (the Cartesian product). */
const getAllPairs = <T>(left: readonly T[], right: readonly T[]): Pair<T>[] =>
  left.flatMap((a) => right.map((b): Pair<T> => [a, b]));

/** Returns consecutive items as pairs: [a, b, c] gives [a, b] and [b, c]. */
const getAdjacentPairs = <T>(list: readonly T[]): Pair<T>[] =>
  list.slice(1).map((item, index) => [list[index] as T, item]);
