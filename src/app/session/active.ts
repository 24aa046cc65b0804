import { holdersOf } from '../../cluster/stacks/heartbeat/pair.ts';
import type { RunningResource } from '../../cluster/stacks/pacemaker/state.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { reachable } from '../../course/checks/select.ts';

/** By what the lessons call a node the one that has the service: its data first, then whatever runs on one node only. */
const marks: readonly ((resource: RunningResource) => boolean)[] = [
  ({ role }) => role === 'Promoted',
  ({ agent, parents }) => agent === 'ocf:heartbeat:Filesystem' && isAlone(parents),
  ({ parents }) => isAlone(parents),
];

const isAlone = (parents: RunningResource['parents']): boolean =>
  parents.every(({ kind }) => kind !== 'clone');

/** The node where the cluster runs the service; null when it runs none. */
export function whereTheServiceIs(state: ClusterState): string | null {
  const groups = reachable(state).flatMap(({ heartbeat }) => heartbeat?.haresources?.groups ?? []);
  for (const group of groups) {
    const [holder] = holdersOf(group, reachable(state));
    if (holder !== undefined) return holder.name;
  }
  const views = reachable(state).flatMap(({ pacemaker }) => pacemaker ?? []);
  const view = views.find(({ quorate, dc }) => quorate && dc !== null) ?? views[0];
  const active = (view?.resources ?? []).filter(({ active, nodes }) => active && nodes.length > 0);
  const found = marks.map((mark) => active.find(mark)).find((one) => one !== undefined);
  return found?.nodes[0] ?? null;
}
