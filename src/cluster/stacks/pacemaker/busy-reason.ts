import { getConfigVersion, type PacemakerStatus } from '../../pacemaker-state.ts';
import type { ReachableMachine } from '../../state.ts';

/**
 * Returns a sentence that explains why Corosync or Pacemaker is busy on a node, or null if both are
 * idle.
 */
export function getPacemakerBusyReason(
  { name, units, problems, pacemaker }: ReachableMachine,
  nodes: readonly ReachableMachine[],
): string | null {
  // A missing membership proves nothing, because it is only queried on request.
  const isUnresponsive = problems.some(({ part }) => part === 'corosync');
  if (units['corosync.service']?.active === 'active' && isUnresponsive) {
    return `Corosync has started on ${name} but is not responding yet.`;
  }
  if (units['pacemaker.service']?.active === 'active' && pacemaker === null) {
    return `Pacemaker has started on ${name} but is not responding yet.`;
  }
  if (problems.some(({ part }) => part === 'pacemaker.dcState'))
    return `Pacemaker's designated controller (DC) on ${name} is not responding.`;
  return pacemaker && (describeTransition(pacemaker, nodes) ?? describeUnsyncedCib(nodes));
}

function describeTransition(
  { dc, dcState, nodes, resources }: PacemakerStatus,
  machines: readonly ReachableMachine[],
): string | null {
  if (dc === null)
    return 'Pacemaker has not elected a designated controller (DC) yet. The first election takes about 20 s.';
  // A DC whose Pacemaker was stopped is shown as pending forever, although it is not joining.
  const isStopped = (name: string): boolean =>
    machines.find((machine) => machine.name === name)?.units['pacemaker.service']?.active ===
    'inactive';
  const joining = nodes.find(({ name, pending }) => pending && !isStopped(name));
  if (joining !== undefined) return `${joining.name} is joining the cluster.`;
  const pendingResource = resources.find(({ pending }) => pending !== null);
  if (pendingResource !== undefined)
    return `${pendingResource.id} is ${pendingResource.pending?.toLowerCase()}.`;
  // The DC is in S_IDLE when it has nothing left to do (crmadmin(8), --status).
  if (dcState === null || dcState === 'S_IDLE') return null;
  return `The cluster is busy: its designated controller is in state ${dcState}.`;
}

/**
 * Detects that a configuration change has not reached all nodes yet: two nodes have the same
 * designated controller (DC) but different CIB versions. Returns a sentence that names the two
 * nodes, or null if the versions match.
 */
function describeUnsyncedCib(nodes: readonly ReachableMachine[]): string | null {
  const [first, ...others] = nodes.flatMap(({ name, pacemaker, cib }) =>
    pacemaker && cib ? { name, dc: pacemaker.dc, version: getConfigVersion(cib) } : [],
  );
  const other = others.find(({ dc, version }) => dc === first?.dc && version !== first.version);
  if (first === undefined || other === undefined) return null;
  return `${first.name} and ${other.name} do not have the same configuration yet.`;
}
