import * as z from 'zod';
import type { Cib } from '../cluster/pacemaker-state.ts';
import { definePacemakerCheck } from './check.ts';
import { type ClusterView, getActiveNodes, isCloned } from './cluster-view.ts';
import { hasSameNames } from './machines.ts';
import { defineMessages, type Message, type Strings, withRelated } from './messages.ts';
import { type Endpoint, getColocations, type Relation } from './relations.ts';
import { formatSelector, requireResource, selectorSchema } from './selector.ts';
import { isCheckResult, misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  resource: selectorSchema,
  with: selectorSchema,
  role: z.literal('Promoted').optional(),
});

/** The IDs of the resource that must follow and of the one it follows, with the latter's role. */
type Pair = Strings<'dependent' | 'primary'> & { role: 'Promoted' | null };

const message = defineMessages({
  'colocated.expected': (spec: z.infer<typeof schema>) =>
    `${formatSelector(spec.resource, 'A')} is colocated with ${spec.role === undefined ? '' : 'the promoted instance of '}${formatSelector(spec.with)}`,
  'colocated.ok': ({ dependent, primary, role }: Pair) =>
    `The configuration keeps ${dependent} on the node where ${primary} is ${role === null ? 'running' : 'promoted'}.`,
  'colocated.not-mandatory': ({ constraint, dependent, primary }: Pair & Strings<'constraint'>) =>
    `The colocation ${constraint} of ${dependent} and ${primary} does not keep them together.`,
  'colocated.role-missing': ({ constraint, dependent, primary }: Pair & Strings<'constraint'>) =>
    `The colocation ${constraint} does not require the Promoted role of ${primary}, so ${dependent} could run on a node where ${primary} is not promoted.`,
  'colocated.reversed': ({ dependent, primary, onlyPromoted }: Pair & { onlyPromoted: boolean }) =>
    `The colocation is reversed: the configuration makes ${onlyPromoted ? 'the promoted instance of ' : ''}${primary} follow ${dependent}, but ${dependent} should follow ${primary}. Put the dependent resource in "rsc", and the resource that it depends on in "with-rsc" (or earlier in a group).`,
  'colocated.common-primary': ({ dependent, primary, common }: Pair & Strings<'common'>) =>
    `${dependent} and ${primary} are both colocated with ${common}, but ${dependent} is not colocated with ${primary}. As a result, ${dependent} can keep running on a node where ${primary} cannot run.`,
  'colocated.common-dependent': ({ dependent, primary, common }: Pair & Strings<'common'>) =>
    `The configuration makes ${common} follow both ${dependent} and ${primary}, but nothing makes ${dependent} follow ${primary}. Put ${dependent}, or its group, in the "rsc" attribute of the colocation.`,
  'colocated.by-chance': ({ dependent, primary }: Pair) =>
    `${dependent} and ${primary} happen to be on the same node, but nothing in the configuration keeps them together.`,
  'colocated.missing': ({ dependent, primary }: Pair) =>
    `No group or colocation constraint keeps ${dependent} with ${primary}.`,
});

/** Checks that the configuration, and not chance, keeps one resource on the node of another. */
export const colocatedCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('colocated.expected', spec),
  evaluate(spec, view) {
    const dependent = requireResource(view, spec.resource);
    if (isCheckResult(dependent)) return misconfigured(dependent);
    const primary = requireResource(view, spec.with);
    if (isCheckResult(primary)) return misconfigured(primary);
    const pair: Pair = { dependent: dependent.id, primary: primary.id, role: spec.role ?? null };
    const relations = getColocations(view.cib);
    const from = { id: dependent.id, qualifier: null };
    if (
      hasMandatoryColocationChain(view.cib, relations, from, {
        id: primary.id,
        qualifier: pair.role,
      })
    ) {
      return passed(message('colocated.ok', pair));
    }
    return misconfigured(explainMissingColocation(pair, relations, view));
  },
});

/**
 * Explains why the configuration does not keep the dependent resource on the same node as the
 * primary resource. For example, the constraint may be reversed, optional or missing.
 */
function explainMissingColocation(
  pair: Pair,
  relations: readonly Relation[],
  { cib, status }: ClusterView,
): Message {
  const { dependent, primary, role } = pair;
  const direct = relations.find(({ from, to }) => from.id === dependent && to.id === primary);
  if (direct !== undefined) {
    const data = { ...pair, constraint: direct.constraint };
    if (direct.notMandatoryReason !== null)
      return withRelated(message('colocated.not-mandatory', data), direct.notMandatoryReason);
    if (role !== null && direct.to.qualifier !== role)
      return message('colocated.role-missing', data);
  }
  const followsFrom = (start: Endpoint, to: string): boolean =>
    listRoleEndpoints(to).some((end) => hasMandatoryColocationChain(cib, relations, start, end));
  const follows = (from: string, to: string): boolean =>
    listRoleEndpoints(from).some((start) => followsFrom(start, to));
  if (follows(primary, dependent)) {
    const onlyPromoted = !followsFrom({ id: primary, qualifier: null }, dependent);
    return message('colocated.reversed', { ...pair, onlyPromoted });
  }
  const mandatory = relations.filter(({ notMandatoryReason }) => notMandatoryReason === null);
  const ids = [...new Set(mandatory.flatMap(({ from, to }) => [from.id, to.id]))];
  const commonPrimary = ids.find((id) => follows(dependent, id) && follows(primary, id));
  if (commonPrimary !== undefined && commonPrimary !== dependent && commonPrimary !== primary) {
    return message('colocated.common-primary', { ...pair, common: commonPrimary });
  }
  const commonDependent = ids.find((id) => follows(id, dependent) && follows(id, primary));
  if (commonDependent !== undefined) {
    return message('colocated.common-dependent', { ...pair, common: commonDependent });
  }
  const nodes = getActiveNodes(status, dependent);
  const isOnSameNode =
    !isCloned(cib, primary) &&
    nodes.length > 0 &&
    hasSameNames(nodes, getActiveNodes(status, primary));
  return message(isOnSameNode ? 'colocated.by-chance' : 'colocated.missing', pair);
}

/**
 * Returns the two ways in which a colocation constraint can refer to a resource: by its ID alone,
 * or by its ID and the Promoted role.
 */
const listRoleEndpoints = (id: string): Endpoint[] => [
  { id, qualifier: null },
  { id, qualifier: 'Promoted' },
];

/**
 * Returns true if mandatory colocations force one resource (`from`) to run with another resource
 * (`goal`), directly or indirectly. For example, "A with B" and "B with C" force A to run with C,
 * but do not force C to run with A. A colocation of a clone applies to each of its instances, unless
 * it names the Promoted role.
 */
function hasMandatoryColocationChain(
  cib: Cib,
  relations: readonly Relation[],
  from: Endpoint,
  goal: Endpoint,
): boolean {
  const toKey = ({ id, qualifier }: Endpoint): string => `${id} ${qualifier === 'Promoted'}`;
  const reached = new Set<string>();
  const pending = [from];
  for (let current = pending.pop(); current !== undefined; current = pending.pop()) {
    const key = toKey(current);
    if (reached.has(key)) continue;
    reached.add(key);
    // A clone also runs on the node where it is promoted.
    if (current.qualifier === 'Promoted' && isCloned(cib, current.id))
      pending.push({ id: current.id, qualifier: null });
    for (const relation of relations) {
      if (relation.notMandatoryReason === null && toKey(relation.from) === key)
        pending.push(relation.to);
    }
  }
  return from.id !== goal.id && reached.has(toKey(goal));
}
