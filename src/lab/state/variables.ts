import { getMachines, getSubnet, type LabLayout } from './topology.ts';

/**
 * The variables that lessons can use as {{name}}. Besides the fixed ones, there are these:
 *
 * - `MACHINE_ip`: the machine's address on its first network;
 * - `MACHINE_NETWORK_ip`: the machine's address on that network;
 * - `NETWORK_network` and `NETWORK_vip`: the network's address, and a virtual IP address in it.
 *
 * The addresses of an optional machine are empty if the lab does not have that machine.
 */
export interface LabVariables {
  /** The virtual IP address on the cluster network. */
  readonly vip: string;
  /** A second virtual IP address, for a service that fails over independently. */
  readonly vip2: string;
  /** The host name of the virtual IP address. */
  readonly vname: string;
  /** The prefix length of every network: "24". */
  readonly prefix: string;
  /** The address of the cluster network, such as "192.168.56.0". */
  readonly network: string;
  /** The nodes' network interface on the cluster network: "eth1". */
  readonly device: string;
  readonly [name: string]: string;
}

/** Returns the values of the template variables for a lab. */
export function getLabVariables(layout: LabLayout): LabVariables {
  const { topology, network, machineCount } = layout;
  const variables: Record<string, string> = {};
  const declared = getMachines({ ...layout, machineCount: topology.machines.length });
  for (const [index, { name, ip, links }] of declared.entries()) {
    const isPresent = index < machineCount;
    variables[`${name}_ip`] = isPresent ? ip : '';
    for (const link of links)
      if (link.ip !== null) variables[`${name}_${link.network}_ip`] = isPresent ? link.ip : '';
  }
  for (const name of topology.networks) {
    variables[`${name}_network`] = `${getSubnet(layout, name)}.0`;
    variables[`${name}_vip`] = `${getSubnet(layout, name)}.100`;
  }
  return {
    vip: `${network}.100`,
    vip2: `${network}.101`,
    vname: 'www.halab.test',
    prefix: '24',
    network: `${network}.0`,
    device: 'eth1',
    ...variables,
  };
}
