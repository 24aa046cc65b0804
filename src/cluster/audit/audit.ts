import { stacks } from '../stacks/index.ts';
import type { ClusterState, ReachableMachine } from '../state.ts';

/**
 * What must hold in every cluster at rest, whatever was done to it before (after the audits of
 * Pacemaker's own Cluster Test Suite). Each broken one is a sentence; [] when all hold.
 * @param device that of the cluster network: every machine has the same addresses on the others.
 */
export function audit(state: ClusterState, device: string): string[] {
  const machines = Object.values(state.machines).filter((machine) => machine.reachable);
  return [
    ...stacks.flatMap((stack) => stack.audit(machines)),
    ...addressTwice(machines, device),
    ...divergedDrbd(machines),
  ];
}

function addressTwice(machines: readonly ReachableMachine[], clusterDevice: string): string[] {
  const where = new Map<string, string[]>();
  for (const { name, addresses } of machines) {
    for (const { ip, device, family } of addresses)
      if (family === 'inet' && device === clusterDevice)
        where.set(ip, [...(where.get(ip) ?? []), name]);
  }
  return [...where]
    .filter(([, names]) => names.length > 1)
    .map(([ip, names]) => `The address ${ip} is on ${names.join(' and ')}.`);
}

const divergedDrbd = (machines: readonly ReachableMachine[]): string[] =>
  machines.flatMap(({ name, drbd }) =>
    drbd.flatMap((resource) =>
      resource.peers
        .filter(({ connection }) => connection === 'StandAlone')
        .map(
          () => `DRBD's ${resource.name} on ${name} is StandAlone: the two sides have diverged.`,
        ),
    ),
  );
