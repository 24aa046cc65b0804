import type { StackNode } from '../stack.ts';
import type { PacemakerStatus } from './state.ts';

/** Why Corosync or Pacemaker is still on the move on a node, in a sentence; null when both are at rest. */
export function unrestOf(
  { name, units, problems, pacemaker }: StackNode,
  nodes: readonly StackNode[],
): string | null {
  // Nothing of its ring alone means nothing: it is asked only where somebody wants to know.
  const isSilent = problems.some(({ part }) => part === 'corosync');
  if (units['corosync.service']?.active === 'active' && isSilent) {
    return `On ${name} Corosync has started and does not answer yet.`;
  }
  if (units['pacemaker.service']?.active === 'active' && pacemaker === null) {
    return `On ${name} Pacemaker has started and does not answer yet.`;
  }
  if (problems.some(({ part }) => part === 'pacemaker.dcState'))
    return `On ${name}, the DC, Pacemaker's controller does not answer.`;
  return pacemaker && (movingIn(pacemaker, nodes) ?? unequal(nodes));
}

function movingIn(
  { dc, dcState, nodes, resources }: PacemakerStatus,
  machines: readonly StackNode[],
): string | null {
  if (dc === null) return 'No DC is elected yet (the first election takes about 20 s).';
  // A DC whose Pacemaker was stopped is shown as pending for good: it is not about to join.
  const stopped = (name: string): boolean =>
    machines.find((one) => one.name === name)?.units['pacemaker.service']?.active === 'inactive';
  const joining = nodes.find(({ name, pending }) => pending && !stopped(name));
  if (joining !== undefined) return `${joining.name} is joining the cluster.`;
  const acting = resources.find(({ pending }) => pending !== null);
  if (acting !== undefined) return `${acting.id} is ${acting.pending?.toLowerCase()}.`;
  // The DC is idle when nothing is left to do (crmadmin(8), --status).
  if (dcState === null || dcState === 'S_IDLE') return null;
  return `The cluster is at work: its DC is in ${dcState}.`;
}

/** A change of the configuration that has not come to all nodes of one cluster. */
function unequal(answering: readonly StackNode[]): string | null {
  const views = answering.flatMap(({ name, pacemaker, cib }) =>
    pacemaker === null || cib === null ? [] : [{ name, dc: pacemaker.dc, version: cib.version }],
  );
  const configuration = (version: string): string => version.split('.').slice(0, 2).join('.');
  const [first] = views;
  const other = views.find(
    ({ dc, version }) =>
      dc === first?.dc && configuration(version) !== configuration(first?.version ?? ''),
  );
  if (first === undefined || other === undefined) return null;
  return `${first.name} and ${other.name} do not have the same configuration yet.`;
}
