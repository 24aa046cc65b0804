import * as z from 'zod';
import type { ClusterState } from '../cluster/state.ts';
import type { Machine } from '../lab/state/machine.ts';
import { getActiveNodes, getClusterView, getNodeViews } from './cluster-view.ts';
import { buildHostMap } from './host-names.ts';
import { ipSchema } from './machine-selector.ts';
import { type CheckContext, findAddressHolders, getNodeNames } from './machines.ts';
import { defineMessages, type Message } from './messages.ts';
import { findResources, formatSelector, type Selector, selectorSchema } from './selector.ts';
import { type CheckResult, isCheckResult } from './verdict.ts';

/** Identifies the active node by a resource that it runs or by an IP address that it has. */
export const activeNodeSchema = z.union([selectorSchema, z.strictObject({ address: ipSchema })]);

export type ActiveCriterion = z.infer<typeof activeNodeSchema>;

const formatCriterion = (criterion: ActiveCriterion): string =>
  'address' in criterion ? `has ${criterion.address}` : `runs ${formatSelector(criterion)}`;

const message = defineMessages({
  'active-node.none': ({ criterion }: { criterion: ActiveCriterion }) =>
    `The active node cannot be identified: no node ${formatCriterion(criterion)}.`,
  'active-node.ambiguous': ({
    criterion,
    nodes,
  }: {
    criterion: ActiveCriterion;
    nodes: string[];
  }) =>
    `The active node cannot be identified: more than one node ${formatCriterion(criterion)} (${nodes.join(', ')}).`,
});

/**
 * Returns the one node that runs the given resource or has the given address. If no node or several
 * nodes qualify, or the cluster status is unavailable, `node` is null and `reason` explains why.
 */
export function findActiveNode(
  criterion: ActiveCriterion,
  state: ClusterState,
  machines: readonly Machine[],
): { readonly node: string } | { readonly node: null; readonly reason: Message } {
  const nodes =
    'address' in criterion
      ? [
          ...new Set(
            findAddressHolders(criterion.address, { state, machines }).map(
              ({ machine }) => machine,
            ),
          ),
        ]
      : findNodesRunning(criterion, { state, machines });
  if (isCheckResult(nodes)) return { node: null, reason: nodes };
  const [node, ...others] = nodes;
  if (node === undefined) return { node: null, reason: message('active-node.none', { criterion }) };
  if (others.length === 0) return { node };
  return { node: null, reason: message('active-node.ambiguous', { criterion, nodes }) };
}

/**
 * Returns the names of the nodes that run a resource matching the selector. If the Pacemaker status
 * is unavailable, returns a `CheckResult` that explains why.
 */
function findNodesRunning(selector: Selector, context: CheckContext): string[] | CheckResult {
  const view = getClusterView(context);
  if (isCheckResult(view)) return view;
  const nodes = findResources(view, selector).flatMap(({ id }) => getActiveNodes(view.status, id));
  return [...new Set(nodes)];
}

/**
 * Lists the nodes that are active during a fault, or returns null if evidence is missing. Each node
 * speaks only for itself, because the partitions of a split cluster contradict each other.
 */
export function listActiveNodes(
  criterion: ActiveCriterion,
  context: CheckContext,
): string[] | null {
  const { state, machines } = context;
  const nodes = getNodeNames(machines);
  const parts = 'address' in criterion ? ['addresses'] : ['pacemaker', 'cib'];
  const isKnown = (name: string): boolean => {
    const machine = state.machines[name];
    return machine?.reachable
      ? !machine.problems.some(({ part }) => parts.includes(part))
      : machine?.down !== undefined;
  };
  if (!nodes.every(isKnown)) return null;
  if ('address' in criterion) {
    const holders = findAddressHolders(criterion.address, context);
    return nodes.filter((name) => holders.some(({ machine }) => machine === name));
  }
  const hostMap = buildHostMap(context);
  return getNodeViews(context)
    .filter(({ reportedBy, status, cib }) =>
      findResources({ cib, hostMap }, criterion).some(({ id }) =>
        getActiveNodes(status, id).includes(reportedBy),
      ),
    )
    .map(({ reportedBy }) => reportedBy);
}
