import type { Link, Machine } from '../lab/state/machine.ts';
import type { ClusterState } from './state.ts';

/** Every network of a lab has a prefix length of 24. */
const dropHostOctet = (ip: string): string => ip.replace(/\d+$/, '');

/** Returns the link of a machine whose network contains an IPv4 address. */
export const findLinkTo = ({ links }: Machine, address: string): Link | undefined =>
  links.find(({ ip }) => ip !== null && dropHostOctet(ip) === dropHostOctet(address));

/**
 * Lists each address that a node has on the lab's networks besides its own, with that node. These
 * show where the service runs in a cluster without a resource manager, such as keepalived's.
 */
export const listVirtualAddresses = (state: ClusterState, machines: readonly Machine[]) =>
  machines.flatMap((machine) => {
    const observed = state.machines[machine.name];
    return (machine.role === 'node' && observed?.reachable ? observed.addresses : [])
      .filter(({ device, ip }) => device !== 'lo' && (findLinkTo(machine, ip)?.ip ?? ip) !== ip)
      .map(({ ip }) => [ip, machine.name] as const);
  });

/** Returns true if a reachable machine runs Pacemaker or has a Heartbeat configuration. */
export const hasResourceManager = ({ machines }: ClusterState): boolean =>
  Object.values(machines).some(
    (machine) =>
      machine.reachable &&
      (machine.heartbeat !== null ||
        machine.pacemaker !== null ||
        machine.units['pacemaker.service']?.active === 'active'),
  );
