import * as z from 'zod';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { type ClusterView, getClusterView, getNodeViews } from './cluster-view.ts';
import { nodesOrAllSchema } from './machine-selector.ts';
import { requireMachines, resolveNodeNames } from './machines.ts';
import { defineMessages, type Message, type Strings } from './messages.ts';
import { failed, isCheckResult, passed } from './verdict.ts';

const schema = z.strictObject({
  nodes: nodesOrAllSchema,
  dc: z.boolean().optional(),
});

const message = defineMessages({
  'online.expected': ({ nodes, needsDc }: { nodes: string[]; needsDc: boolean }) =>
    `Pacemaker shows ${formatList(nodes)} online${needsDc ? ', with one DC' : ''}`,
  'online.ok': ({ nodes, dc }: { nodes: string[]; dc: string | null }) =>
    `Online: ${formatList(nodes)}.${dc === null ? '' : ` The DC is ${dc}.`}`,
  'online.dc-differs': ({ dcs }: { dcs: string[] }) =>
    `The nodes do not agree on one DC (Designated Controller): they report ${formatList(dcs)}.`,
  'online.node-not-listed': ({ node, reportedBy: reportingNode }: Strings<'node' | 'reportedBy'>) =>
    `Pacemaker on ${reportingNode} does not list ${node}. Is Pacemaker running on ${node}?`,
  'online.joining': ({ node }: Strings<'node'>) =>
    `${node} is still joining the cluster: its Pacemaker has not found the other nodes yet.`,
  'online.pacemaker-stopped': ({ node }: Strings<'node'>) =>
    `Corosync is running on ${node}, but Pacemaker is not.`,
  'online.unclean': ({ node }: Strings<'node'>) =>
    `${node} is UNCLEAN: the cluster does not know its state and has not fenced it.`,
  'online.pending': ({ node }: Strings<'node'>) =>
    `${node} is still joining the cluster (Pacemaker shows it as pending).`,
  'online.offline': ({ node }: Strings<'node'>) =>
    `Pacemaker shows ${node} as offline. Is Pacemaker running there?`,
  'online.standby': ({ node }: Strings<'node'>) =>
    `${node} is in standby, so it runs no resources. Take it out of standby.`,
  'online.maintenance': ({ node }: Strings<'node'>) =>
    `${node} is in maintenance mode, so the cluster does not manage its resources. Take the node out of maintenance mode.`,
});

/**
 * Checks that Pacemaker shows the nodes as online and able to run resources. With `dc`, all
 * reachable nodes must also agree on the DC.
 */
export const onlineCheck = defineCheck(schema, {
  describe: ({ nodes, dc }, machines) =>
    message('online.expected', { nodes: resolveNodeNames(nodes, machines), needsDc: dc === true }),
  evaluate(spec, context) {
    const nodes = resolveNodeNames(spec.nodes, context.machines);
    // Pacemaker may still show a node as online just after it died, so each must be reachable.
    const nodeStates = requireMachines(context.state, nodes);
    if (isCheckResult(nodeStates)) return nodeStates;
    const view = getClusterView(context);
    if (isCheckResult(view)) return view;
    for (const machine of nodeStates) {
      const problem = findNodeProblem(machine, view);
      if (problem !== null) return failed(problem);
    }
    if (spec.dc !== true) return passed(message('online.ok', { nodes, dc: null }));
    const dcs = [...new Set(getNodeViews(context).map(({ status }) => status.dc ?? 'none'))];
    if (dcs.length > 1) return failed(message('online.dc-differs', { dcs }));
    return passed(message('online.ok', { nodes, dc: view.status.dc }));
  },
});

/**
 * Returns the reason why a node cannot run resources. For example, the node may be offline or in
 * standby. Returns null if the node is online and available.
 */
function findNodeProblem(
  { name: node, pacemaker, units }: ReachableMachine,
  view: ClusterView,
): Message | null {
  const status = view.status.nodes.find(({ name }) => name === node);
  if (status === undefined)
    return message('online.node-not-listed', { node, reportedBy: view.reportedBy });
  if (!status.online && pacemaker !== null && pacemaker.dc === null)
    return message('online.joining', { node });
  // Pacemaker shows any Corosync member without a controller as pending, even if none is starting.
  if (status.pending && units['pacemaker.service']?.active === 'inactive')
    return message('online.pacemaker-stopped', { node });
  if (status.unclean) return message('online.unclean', { node });
  if (status.pending) return message('online.pending', { node });
  if (!status.online) return message('online.offline', { node });
  if (status.standby) return message('online.standby', { node });
  return status.maintenance ? message('online.maintenance', { node }) : null;
}
