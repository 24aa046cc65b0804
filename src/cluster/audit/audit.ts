import { stacks } from '../stacks/index.ts';
import type { ClusterState, ReachableMachine } from '../state.ts';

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
    ...stacks.flatMap((stack) => stack.audit(machines)),
    ...findDuplicateAddresses(machines, device),
    ...findDivergedDrbd(machines),
  ];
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
