import { findGroupHolders } from '../../src/cluster/stacks/heartbeat/status.ts';
import type { ClusterState, ReachableMachine } from '../../src/cluster/state.ts';
import { auditPacemaker } from './pacemaker.ts';

/**
 * Searches an idle cluster for conditions that must never occur. For example, an IP address must
 * not be active on two nodes. Returns one sentence per violation. The checks are modelled on the
 * audits of Pacemaker's Cluster Test Suite.
 * @param device The network interface of the cluster network. Only this interface is searched for
 * duplicate IP addresses, because the other interfaces have the same address on every VM.
 */
export function auditCluster(state: ClusterState, device: string): string[] {
  const machines = Object.values(state.machines).filter((machine) => machine.reachable);
  return [
    ...auditPacemaker(machines),
    ...findGroupsHeldTwice(machines),
    ...findDuplicateAddresses(machines, device),
    ...findDivergedDrbd(machines),
  ];
}

/**
 * Detects a Heartbeat split brain, in which a resource group is active on both nodes at once.
 * Returns an empty array if there is no split brain. Otherwise it returns one message for each
 * preferred node (in haresources) that has an affected group.
 */
function findGroupsHeldTwice(nodes: readonly ReachableMachine[]): string[] {
  const groups = nodes.flatMap(({ heartbeat }) => heartbeat?.haresources?.groups ?? []);
  const preferredNodes = groups
    .filter((group) => findGroupHolders(group, nodes).length > 1)
    .map(({ preferredNode }) => preferredNode);
  return [...new Set(preferredNodes)].map(
    (preferredNode) =>
      `Split brain: both nodes are running the same Heartbeat resources, which normally run only on ${preferredNode}.`,
  );
}

function findDuplicateAddresses(
  machines: readonly ReachableMachine[],
  clusterDevice: string,
): string[] {
  const machinesByIp = new Map<string, string[]>();
  for (const { name, addresses } of machines) {
    for (const { ip, device, family } of addresses)
      if (family === 'inet' && device === clusterDevice)
        machinesByIp.set(ip, [...(machinesByIp.get(ip) ?? []), name]);
  }
  return [...machinesByIp]
    .filter(([, names]) => names.length > 1)
    .map(
      ([ip, names]) =>
        `Address conflict: ${ip} is active on ${names.join(' and ')} at the same time.`,
    );
}

const findDivergedDrbd = (machines: readonly ReachableMachine[]): string[] =>
  machines.flatMap(({ name, drbd }) =>
    drbd.flatMap((resource) =>
      resource.peers
        .filter(({ connection }) => connection === 'StandAlone')
        .map(
          () =>
            `DRBD resource ${resource.name} on ${name} is disconnected (StandAlone): the data on the two nodes has diverged.`,
        ),
    ),
  );
