import type { Link, Machine } from '../lab/state/machine.ts';
import type { ClusterState } from './state.ts';

/** Every network of a lab has a prefix length of 24. */
const dropHostOctet = (ip: string): string => ip.replace(/\d+$/, '');

/** Returns the link of a machine whose network contains an IPv4 address. */
export const findLinkTo = ({ links }: Machine, address: string): Link | undefined =>
  links.find(({ ip }) => ip !== null && dropHostOctet(ip) === dropHostOctet(address));

/**
 * Returns the addresses that a machine has on the lab's networks besides its own. They show where
 * the service runs in a cluster without a resource manager, such as one that uses keepalived.
 */
export function getVirtualAddresses(state: ClusterState, machine: Machine): string[] {
  const observed = state.machines[machine.name];
  if (observed?.reachable !== true) return [];
  return observed.addresses
    .filter(({ device, ip }) => device !== 'lo' && (findLinkTo(machine, ip)?.ip ?? ip) !== ip)
    .map(({ ip }) => ip);
}

/** Returns true if a reachable machine runs Pacemaker or has a Heartbeat configuration. */
export const hasResourceManager = ({ machines }: ClusterState): boolean =>
  Object.values(machines).some(
    (machine) =>
      machine.reachable &&
      (machine.heartbeat !== null ||
        machine.pacemaker !== null ||
        machine.units['pacemaker.service']?.active === 'active'),
  );
