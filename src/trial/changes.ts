import { getNodeNames, getReachableMachines } from '../checks/machines.ts';
import type { Fencing, PacemakerStatus } from '../cluster/pacemaker-state.ts';
import { findGroupHolders, getGroupAddresses } from '../cluster/stacks/heartbeat/status.ts';
import type { ClusterState } from '../cluster/state.ts';
import { hasResourceManager, listVirtualAddresses } from '../cluster/virtual-addresses.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';

// Pure functions that compare the cluster before and after a fault.

export interface Comparison {
  readonly machines: readonly Machine[];
  /** The machine that has the fault. */
  readonly machine: string;
  readonly before: ClusterState;
  readonly now: ClusterState;
}

/** A service that fails over, and the nodes that ran it before the fault and that run it now. */
export interface Placement {
  readonly service: string;
  readonly before: readonly string[];
  readonly now: readonly string[];
}

/** Returns the best Pacemaker status. A faulty node or one without quorum knows the least. */
export function getStatus(state: ClusterState, faulty: string): PacemakerStatus | undefined {
  const statuses = getReachableMachines(state)
    .toSorted((a, b) => Number(a.name === faulty) - Number(b.name === faulty))
    .flatMap(({ pacemaker }) => pacemaker ?? []);
  return statuses.find(({ quorate }) => quorate) ?? statuses[0];
}

/**
 * Lists where Pacemaker, Heartbeat or keepalived runs each service. Clone instances are left out,
 * because they do not move. A promoted instance is included, because its role does.
 */
function listServices(state: ClusterState, { machines, machine }: Comparison) {
  if (!hasResourceManager(state)) return listVirtualAddresses(state, machines);
  const reachable = getReachableMachines(state);
  const groups = reachable
    .flatMap(({ heartbeat }) => heartbeat?.haresources?.groups ?? [])
    .flatMap((group) => {
      const service = group.resources.map(({ script, args }) => [script, ...args].join('::'));
      return findGroupHolders(group, reachable)
        .filter(({ addresses }) =>
          getGroupAddresses(group).every((address) => addresses.some(({ ip }) => ip === address)),
        )
        .map(({ name }) => [service.join(' '), name] as const);
    });
  const resources = (getStatus(state, machine)?.resources ?? [])
    .filter(({ active, pending, failed }) => active && pending === null && !failed)
    .filter(({ role, parents }) => role === 'Promoted' || parents.every((p) => p.kind !== 'clone'))
    .flatMap(({ id, nodes }) => nodes.map((node) => [id, node] as const));
  return [...groups, ...resources];
}

/** Lists the services that ran before the fault. */
export function listPlacements(comparison: Comparison): Placement[] {
  const before = listServices(comparison.before, comparison);
  const now = listServices(comparison.now, comparison);
  const listNodes = (entries: typeof before, service: string): string[] => [
    ...new Set(entries.filter(([name]) => name === service).map(([, node]) => node)),
  ];
  return [...new Set(before.map(([service]) => service))].map((service) => ({
    service,
    before: listNodes(before, service),
    now: listNodes(now, service),
  }));
}

/** Lists the nodes that Pacemaker had online before the fault, and that it has lost since. */
export function listLostNodes({ machines, machine, before, now }: Comparison): string[] {
  const isOnline = (state: ClusterState, node: string): boolean =>
    getStatus(state, machine)?.nodes.some(({ name, online }) => name === node && online) === true;
  return getNodeNames(machines).filter((node) => isOnline(before, node) && !isOnline(now, node));
}

/**
 * Lists the fencings since the fault. The histories of all nodes are merged, because a node that
 * was just fenced has an incomplete one. Without an earlier history, old entries would look new,
 * so the result is then empty.
 */
export function listNewFencings({ before, now }: Comparison): Fencing[] {
  const readHistories = (state: ClusterState) =>
    getReachableMachines(state).flatMap(({ pacemaker }) =>
      pacemaker?.fencings ? [pacemaker.fencings] : [],
    );
  const index = (state: ClusterState) =>
    new Map(
      readHistories(state)
        .flat()
        .filter(({ status, action }) => status === 'success' && action !== 'on')
        .map((fencing) => [`${fencing.target} ${fencing.at}`, fencing]),
    );
  if (readHistories(before).length === 0) return [];
  const known = index(before);
  return [...index(now)].filter(([key]) => !known.has(key)).map(([, fencing]) => fencing);
}

/** Returns sentences about the fencings, the lost nodes and where the services run now. */
export function describeChanges(comparison: Comparison): string {
  const servicesByPlace = new Map<string, string[]>();
  for (const { service, before, now } of listPlacements(comparison)) {
    const hasMoved = now.some((node) => !before.includes(node));
    const place =
      now.length === 0 ? 'Stopped' : `${hasMoved ? 'Now' : 'Still'} on ${formatList(now)}`;
    servicesByPlace.getOrInsert(place, []).push(service);
  }
  return [
    ...listNewFencings(comparison).map(
      ({ target, by }) => `${target} was fenced by ${by ?? 'an unknown node'}.`,
    ),
    ...listLostNodes(comparison).map((node) => `${node} is offline.`),
    ...[...servicesByPlace].map(([place, services]) => `${place}: ${formatList(services)}.`),
  ].join(' ');
}
