import { getNodeNames } from '../checks/machines.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { ActiveFault } from '../lab/state/lab.ts';
import type { ReportProgress } from '../util/step.ts';
import type { Cluster, TrialOptions } from './cluster-handle.ts';
import type { TrialEvent } from './evidence.ts';
import { hasFault, listFaults } from './faults/plain.ts';
import type { Measurement } from './measurement.ts';
import type { Target, Trial } from './steps.ts';

/** A trial that is running. */
export interface TrialContext extends TrialOptions {
  readonly trial: Trial;
  /** Its calls end when the signal aborts, and its polls evaluate the `never` conditions. */
  readonly cluster: Cluster;
  /** The same cluster, for work that must finish even after Ctrl-C. */
  readonly unabortable: Cluster;
  readonly measurement: Measurement | null;
  readonly events: TrialEvent[];
  /** The faults that the trial has injected, except that of a drill. */
  readonly unrepairedFaults: ActiveFault[];
  /** The nodes on which expectations have found the service, in order. */
  readonly servingNodes: string[];
  /** The boot ID of each node in `Trial.mustStayUp`. */
  readonly bootIds: Map<string, string>;
  reportProgress: ReportProgress;
  /** The first observed state. It is undefined before that, and null after a restart. */
  firstState?: ClusterState | null;
  /** The node that was active when the first step looked up its target. */
  firstActiveNode?: string | undefined;
  /** When the last action began and ended, as values of `performance.now()`. */
  lastAction: { readonly startMs: number; readonly endMs: number };
}

/** Lists the trial's faults. The lab may have others that the learner has injected. */
export function listTrialFaults({ cluster, trial, unrepairedFaults }: TrialContext): ActiveFault[] {
  if (trial.givenFault) return [trial.givenFault];
  return listFaults(cluster).filter(
    ({ drill, since }) => drill !== null || unrepairedFaults.some((fault) => fault.since === since),
  );
}

/**
 * Returns the node that is active. Of several, it prefers the one that serves the client. While no
 * node is active, it returns the one that was active last.
 */
function getLastActiveNode({ measurement, servingNodes }: TrialContext): string | undefined {
  if (!measurement?.activity) return servingNodes.at(-1);
  const { periods, listNodes, count } = measurement.activity;
  const active = listNodes('active');
  const server = count > 1 ? measurement.getServer() : '';
  if (active.includes(server) || (server !== '' && active.length === 0)) return server;
  return (periods.findLast(({ node }) => active.includes(node)) ?? periods.at(-1))?.node;
}

/**
 * Returns the machines that a target stands for at this moment.
 * - `isRevert`: prefer a standby that has a fault. Any other step prefers one that has none.
 * - `active`: the active node, if the caller has just found it.
 */
export function resolveTarget(
  context: TrialContext,
  target: Target,
  options: { readonly isRevert?: boolean; readonly active?: string | null } = {},
): string[] {
  const { isRevert = false } = options;
  const nodes = getNodeNames(context.cluster.lab.machines);
  const active = options.active ?? getLastActiveNode(context);
  context.firstActiveNode ??= active;
  const standbys = nodes.filter((node) => node !== active);
  const preferred = standbys.filter((node) => hasFault(context.cluster, node) === isRevert);
  const candidates = preferred.length > 0 ? preferred : standbys;
  const roles: Record<string, string[]> = {
    active: nodes.filter((node) => node === active),
    'first-active': nodes.filter((node) => node === context.firstActiveNode),
    standby: candidates.slice(0, 1),
    'last-standby': candidates.slice(-1),
    standbys,
    nodes,
  };
  return roles[target] ?? [target];
}
