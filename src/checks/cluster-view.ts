import {
  type Cib,
  type CibResource,
  getConfigVersion,
  type PacemakerStatus,
  type RunningResource,
} from '../cluster/pacemaker-state.ts';
import { formatList } from '../util/format-list.ts';
import { normalizeProperties } from './cluster-options.ts';
import { buildHostMap, type HostMap } from './host-names.ts';
import { type CheckContext, getReachableNodes, reportNoNodeReachable } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { parseBoolean } from './settings.ts';
import { type CheckResult, failed, unknown } from './verdict.ts';

/** The Pacemaker status and configuration as one node reports them. */
export interface NodeView {
  readonly reportedBy: string;
  readonly status: PacemakerStatus;
  readonly cib: Cib;
}

/** The view of the most authoritative node, which the checks treat as the state of the cluster. */
export interface ClusterView extends NodeView {
  readonly hostMap: HostMap;
  /** The views of the other reachable nodes. */
  readonly others: readonly NodeView[];
}

type NodeDc = { node: string; dc: string | null };
type NodeCib = Strings<'node' | 'version'>;

const message = defineMessages({
  'cluster.no-dc': () =>
    'Pacemaker is running but has no DC (Designated Controller) yet. The first election takes about 20 s.',
  'cluster.partitioned': ({ first, second }: { first: NodeDc; second: NodeDc }) =>
    `The cluster is partitioned: ${first.node} says the DC is ${first.dc}, but ${second.node} says the DC is ${second.dc}. Is their network link down?`,
  'cluster.cib-differs': ({ first, second }: { first: NodeCib; second: NodeCib }) =>
    `${first.node} and ${second.node} do not have the same configuration (CIB ${first.version} and ${second.version}).`,
  'cluster.unreadable': ({ node, error }: Strings<'node' | 'error'>) =>
    `The Pacemaker status on ${node} could not be read: ${error}.`,
  'cluster.not-running': ({ nodes }: { nodes: string[] }) =>
    `Pacemaker is not running on ${formatList(nodes)}, or is not responding yet.`,
});

/**
 * Returns the Pacemaker status and configuration as reported by the most reliable node. Nodes with
 * quorum are preferred, because an isolated node knows nothing about the others. Among equally
 * reliable nodes, the designated controller (DC) is preferred. If no node reports a status, or if
 * the nodes contradict each other, returns a `CheckResult` that explains the problem.
 */
export function getClusterView(context: CheckContext): ClusterView | CheckResult {
  const views = getNodeViews(context);
  if (views.length === 0) return explainMissingView(context);
  // Until a DC is elected, crm_mon shows every node as offline and every resource as stopped.
  const withDc = views.filter(({ status }) => status.dc !== null);
  const [best] = withDc.toSorted((a, b) => rankView(b) - rankView(a));
  if (best === undefined) return failed(message('cluster.no-dc'));
  const rival = withDc.find(
    ({ status }) => status.dc !== best.status.dc && status.quorate === best.status.quorate,
  );
  if (rival !== undefined) {
    return failed(
      message('cluster.partitioned', {
        first: { node: best.reportedBy, dc: best.status.dc },
        second: { node: rival.reportedBy, dc: rival.status.dc },
      }),
    );
  }
  const differing = withDc.find(
    ({ status, cib }) =>
      status.dc === best.status.dc && getConfigVersion(cib) !== getConfigVersion(best.cib),
  );
  if (differing !== undefined) {
    return failed(
      message('cluster.cib-differs', {
        first: { node: differing.reportedBy, version: differing.cib.version },
        second: { node: best.reportedBy, version: best.cib.version },
      }),
    );
  }
  return { ...best, hostMap: buildHostMap(context), others: views.filter((view) => view !== best) };
}

const rankView = ({ reportedBy, status }: NodeView): number =>
  (status.quorate ? 2 : 0) + (status.dc === reportedBy ? 1 : 0);

/**
 * Returns the Pacemaker status and CIB as each reachable node reports them. A node is left out if
 * its status or its CIB is missing.
 */
export function getNodeViews(context: CheckContext): NodeView[] {
  return getReachableNodes(context).flatMap(({ name, pacemaker, cib }) => {
    if (pacemaker === null || cib === null) return [];
    const properties = normalizeProperties(cib.properties, pacemaker);
    return [{ reportedBy: name, status: pacemaker, cib: { ...cib, properties } }];
  });
}

function explainMissingView(context: CheckContext): CheckResult {
  const nodes = getReachableNodes(context);
  if (nodes.length === 0) return reportNoNodeReachable(context);
  for (const { name, problems } of nodes) {
    const problem = problems.find(({ part }) => part === 'pacemaker' || part === 'cib');
    if (problem !== undefined) {
      return unknown(message('cluster.unreadable', { node: name, error: problem.message }));
    }
  }
  return failed(message('cluster.not-running', { nodes: nodes.map(({ name }) => name) }));
}

/**
 * Returns true if `name` refers to the Pacemaker resource with the given ID. For the ID "vip", both
 * "vip" and a clone instance such as "vip:0" match.
 */
export const isInstanceOf = (name: string, id: string): boolean =>
  name === id || name.startsWith(`${id}:`);

/**
 * Returns the status entries that crm_mon reports for a primitive resource. A cloned resource has
 * one entry per instance.
 */
export const getInstances = (status: PacemakerStatus, id: string): RunningResource[] =>
  status.resources.filter((resource) => isInstanceOf(resource.id, id));

/** Returns the nodes on which any instance of a primitive is active, without duplicates. */
export const getActiveNodes = (status: PacemakerStatus, id: string): string[] => [
  ...new Set(
    getInstances(status, id)
      .filter(({ active, role }) => active && role !== 'Stopped')
      .flatMap(({ nodes }) => nodes),
  ),
];

/** Returns the groups and clones that contain a resource, innermost first. */
export function getAncestors(cib: Cib, { parent }: CibResource): CibResource[] {
  const container = cib.resources.find(({ id }) => id === parent);
  return container === undefined ? [] : [container, ...getAncestors(cib, container)];
}

/**
 * Returns a resource's own ID, together with the IDs of its enclosing groups and clones. A
 * constraint on any of these IDs applies to the resource.
 */
export const getSelfAndAncestorIds = (cib: Cib, resource: CibResource): string[] =>
  [resource, ...getAncestors(cib, resource)].map(({ id }) => id);

/** Returns the clone that contains a primitive, directly or through a group. */
export function findClone(cib: Cib, id: string): CibResource | undefined {
  const resource = cib.resources.find((candidate) => candidate.id === id);
  return resource && getAncestors(cib, resource).find(({ kind }) => kind === 'clone');
}

/** Returns true if a primitive is inside a clone, directly or through a group. */
export const isCloned = (cib: Cib, id: string): boolean => findClone(cib, id) !== undefined;

/** Returns true if a primitive is inside a clone that has promotable=true. */
export const isPromotable = (cib: Cib, id: string): boolean =>
  parseBoolean(findClone(cib, id)?.meta.promotable ?? 'false') === true;
