import type { CibResource } from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import { type ClusterView, getSelfAndAncestorIds, isInstanceOf } from './cluster-view.ts';
import { defineMessages, type Strings } from './messages.ts';
import {
  findResources,
  formatSelector,
  reportNoMatch,
  type Selector,
  selectorSchema,
} from './selector.ts';
import { type CheckResult, failed, misconfigured, passed } from './verdict.ts';

type MoveConstraint = Strings<'constraint' | 'id'> & {
  node: string | null;
  isBan: boolean;
  hasLifetime: boolean;
};

const formatCleanupHint = (id: string): string =>
  `Fix the cause, then run "crm_resource --cleanup --resource ${id}".`;

const message = defineMessages({
  'no-leftovers.expected': (selector: Selector) =>
    `No move constraints or failures remain for ${formatSelector(selector)}`,
  'no-leftovers.ok': ({ ids: resourceIds }: { ids: string[] }) =>
    `No move constraint, ban or failure remains for ${formatList(resourceIds)}.`,
  'no-leftovers.move-constraint': ({ constraint, id, node, isBan, hasLifetime }: MoveConstraint) =>
    `The constraint ${constraint} is left over from a manual move. It ${isBan ? `bans ${id} from` : `pins ${id} to`} ${node ?? 'a node'} ${hasLifetime ? 'until its lifetime expires' : 'permanently'}. Remove it with "crm_resource --clear --resource ${id}".`,
  'no-leftovers.ban': ({ constraint, id, node }: Strings<'constraint' | 'id' | 'node'>) =>
    `The constraint ${constraint} bans ${id} from ${node}.`,
  'no-leftovers.fail-count': ({
    id,
    node,
    count,
  }: Strings<'id' | 'node'> & { count: number | 'INFINITY' }) =>
    `${id} has a fail count of ${count} on ${node}${count === 'INFINITY' ? ', so it cannot run there' : ''}. ${formatCleanupHint(id)}`,
  'no-leftovers.failed-action': ({ id, node, operation }: Strings<'id' | 'node' | 'operation'>) =>
    `Pacemaker still lists a failed ${operation} of ${id} on ${node}. ${formatCleanupHint(id)}`,
});

/**
 * Checks that a resource has no cli-ban or cli-prefer constraint from a manual move
 * (crm_resource(8), --ban and --move), no active ban, and no recorded failure.
 */
export const noLeftoversCheck = definePacemakerCheck(selectorSchema, {
  describe: (selector) => message('no-leftovers.expected', selector),
  evaluate(selector, view) {
    const resources = findResources(view, selector);
    if (resources.length === 0) return reportNoMatch(selector);
    for (const resource of resources) {
      const leftover = checkNoMoveConstraints(resource, view) ?? checkNoFailures(resource, view);
      if (leftover !== null) return leftover;
    }
    return passed(message('no-leftovers.ok', { ids: resources.map(({ id }) => id) }));
  },
});

function checkNoMoveConstraints(
  resource: CibResource,
  { cib, status }: ClusterView,
): CheckResult | null {
  // A group or clone is moved as a unit, so the constraint may name an ancestor.
  const ids = getSelfAndAncestorIds(cib, resource);
  const move = cib.constraints.find(
    ({ id, attributes }) =>
      /^cli-(ban|prefer|standby)-/.test(id) && ids.includes(attributes.rsc ?? ''),
  );
  if (move !== undefined) {
    return misconfigured(
      message('no-leftovers.move-constraint', {
        constraint: move.id,
        id: move.attributes.rsc ?? resource.id,
        node: move.attributes.node ?? null,
        isBan: !move.id.startsWith('cli-prefer'),
        hasLifetime: move.hasRules,
      }),
    );
  }
  const ban = status.bans.find((candidate) => ids.includes(candidate.resource));
  if (ban === undefined) return null;
  return misconfigured(
    message('no-leftovers.ban', { constraint: ban.id, id: ban.resource, node: ban.node }),
  );
}

function checkNoFailures({ id }: CibResource, { status }: ClusterView): CheckResult | null {
  const failCount = status.failCounts.find(
    ({ resource, count }) => isInstanceOf(resource, id) && count > 0,
  );
  if (failCount !== undefined) {
    // JSON cannot represent Infinity.
    const count = Number.isFinite(failCount.count) ? failCount.count : 'INFINITY';
    return failed(message('no-leftovers.fail-count', { id, node: failCount.node, count }));
  }
  const failure = status.failures.find(({ resource }) => isInstanceOf(resource, id));
  if (failure === undefined) return null;
  return failed(
    message('no-leftovers.failed-action', { id, node: failure.node, operation: failure.operation }),
  );
}
