import defaultTopologyFile from '../../../vagrant/default-topology.json' with { type: 'json' };
import type { Link, Machine, MachineRole } from './machine.ts';

// The machines and networks of a lab. The schema is in topology-schema.ts, because shell completion
// imports this module and must not load zod.

/** The machines and networks that a course declares in course.yaml. */
export interface Topology {
  /** The names of the networks. The first one is the cluster network. */
  readonly networks: readonly string[];
  readonly machines: readonly MachineSpec[];
  /** The package sets that the VMs need in addition to the base box. */
  readonly addons?: readonly string[] | undefined;
}

/** The declaration of one machine in a topology. */
export interface MachineSpec {
  readonly name: string;
  readonly role: MachineRole;
  /** The memory in MiB. The default is the lab's memory setting. */
  readonly memory?: number | undefined;
  /** The size of each data disk in MiB. */
  readonly disks?: readonly number[] | undefined;
  /** The network of each interface, starting with eth1. The default is one on every network. */
  readonly networks?: readonly string[] | undefined;
  /** True if `--machines` may leave this machine out. */
  readonly optional?: boolean | undefined;
}

/** The topology of a course that declares none. The Vagrantfile reads the same file. */
export const defaultTopology = defaultTopologyFile as Topology;

/** The number of machines that a topology can have. */
export const MACHINE_COUNT = { min: 2, max: 5 } as const;

/** The data disks of a machine that declares none, in MiB. */
export const defaultDisksMiB: readonly number[] = [256];

/** Memory per machine in MiB: the default, and the amount for hosts with little RAM. */
export const machineMemoryMiB = { default: 768, small: 512 } as const;

/** Returns a topology with its defaults filled in, so that equivalent topologies compare equal. */
export const normalizeTopology = ({ networks, machines, addons = [] }: Topology): Topology => ({
  networks,
  addons,
  machines: machines.map((machine) => ({
    ...machine,
    disks: machine.disks ?? defaultDisksMiB,
    networks: machine.networks ?? networks,
    optional: machine.optional ?? false,
  })),
});

/** The last octet of the first machine's addresses. Each further machine counts up by one. */
const FIRST_HOST_OCTET = 11;

/** The part of the lab state that determines the machines and their addresses. */
export interface LabLayout {
  readonly topology: Topology;
  /** The lab has this many of the topology's machines, counted from the first. */
  readonly machineCount: number;
  /** The first three octets of the cluster network. */
  readonly network: string;
  /** The memory in MiB of each machine that declares none. */
  readonly memory: number;
}

/** Returns the layout of a lab that has all machines of a topology and the default settings. */
export const createLayout = (topology: Topology): LabLayout => ({
  topology,
  machineCount: topology.machines.length,
  network: '192.168.56',
  memory: machineMemoryMiB.default,
});

/** The layout of a lab that is created without options. */
export const defaultLayout = createLayout(defaultTopology);

/** Lists the numbers of machines that a lab with this topology can have, largest first. */
export function listMachineCounts({ machines }: Topology): number[] {
  const optionalCount = machines.filter(({ optional }) => optional).length;
  return Array.from({ length: optionalCount + 1 }, (_, omitted) => machines.length - omitted);
}

/** Returns the number of VMs in the smallest lab that a topology allows. */
export const getMinMachineCount = (topology: Topology): number =>
  Math.min(...listMachineCounts(topology));

/**
 * Returns the first three octets of one of a lab's networks, such as "192.168.57". The third octet
 * counts up from that of the cluster network.
 */
export const getSubnet = ({ topology, network }: LabLayout, name: string): string =>
  network.replace(/\d+$/, (octet) => String(Number(octet) + topology.networks.indexOf(name)));

/** Returns the machines of a lab, with their addresses and with all defaults applied. */
export function getMachines(layout: LabLayout): Machine[] {
  const { topology, machineCount, memory } = layout;
  return topology.machines.slice(0, machineCount).map((spec, index) => {
    const links = getLinks(layout, spec.networks ?? topology.networks, FIRST_HOST_OCTET + index);
    return {
      name: spec.name,
      role: spec.role,
      ip: links[0]?.ip ?? '',
      memoryMiB: spec.memory ?? memory,
      disksMiB: spec.disks ?? defaultDisksMiB,
      links,
    };
  });
}

const getLinks = (layout: LabLayout, networks: readonly string[], hostOctet: number): Link[] =>
  networks.map((network, index) => ({
    device: `eth${index + 1}`,
    network,
    ip: networks.indexOf(network) === index ? `${getSubnet(layout, network)}.${hostOctet}` : null,
  }));

/**
 * Returns the machine that acts as the client of the cluster's services: the first machine with the
 * role `client`, or else the last machine on the cluster network that is not a node. Returns
 * undefined if there is none.
 * @param machines All machines of the lab.
 * @param isEligible Limits the choice, for example to the machines that are running.
 */
export function findClientMachine<T extends Pick<Machine, 'role' | 'links'>>(
  machines: readonly T[],
  isEligible: (machine: T) => boolean = () => true,
): T | undefined {
  const clusterNetwork = machines.find(({ role }) => role === 'node')?.links[0]?.network;
  const candidates = machines.filter((machine) => machine.role !== 'node' && isEligible(machine));
  return (
    candidates.find(({ role }) => role === 'client') ??
    candidates.findLast(({ links }) => links.some(({ network }) => network === clusterNetwork))
  );
}

/** Returns the memory of all given machines together, in MiB. */
export const sumMemoryMiB = (machines: readonly Pick<Machine, 'memoryMiB'>[]): number =>
  machines.reduce((sum, { memoryMiB }) => sum + memoryMiB, 0);
