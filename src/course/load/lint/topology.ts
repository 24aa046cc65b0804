import { listAddons } from '../../../lab/box/addons.ts';
import {
  createLayout,
  defaultDisksMiB,
  defaultTopology,
  getMachines,
  getMinMachineCount,
  MACHINE_COUNT,
  type Topology,
} from '../../../lab/state/topology.ts';
import { topologySchema } from '../../../lab/state/topology-schema.ts';
import type { YamlFile } from '../../yaml/yaml-file.ts';
import { reportUnknown } from './incidents.ts';
import { getField } from './rules.ts';

/**
 * Keywords that a course can write in place of a machine name, the name that every host has, and
 * the only valid name that every JavaScript object has as a key.
 */
const RESERVED_MACHINE_NAME =
  /^(all|nodes|active|idle|nowhere|none|one|one-node|localhost|constructor)$/;
/** The `link` of a fault names either an interface or a network. */
const RESERVED_NETWORK_NAME = /^eth\d+$/;

type Reporter = Pick<YamlFile, 'report'>;

/**
 * Returns the topology that course.yaml declares, or the default topology. Returns null if the
 * topology is invalid. Violations of the schema are left for `YamlFile.read` to report.
 */
export function readValidTopology(yaml: YamlFile): Topology | null {
  const declared = getField(yaml.data, 'topology');
  if (declared === undefined) return defaultTopology;
  const { data: topology } = topologySchema.safeParse(declared);
  if (topology === undefined) return null;
  let isValid = true;
  const reporter: Reporter = {
    report(path, message) {
      isValid = false;
      yaml.report(['topology', ...path], message);
    },
  };
  reportInvalidNames(reporter, topology);
  reportInvalidInterfaces(reporter, topology);
  reportInvalidMachines(reporter, topology);
  for (const [index, name] of (topology.addons ?? []).entries())
    if (!listAddons().includes(name))
      reportUnknown(reporter, ['addons', index], name, listAddons());
  // After any other problem, the count of a network's machines would be misleading.
  if (isValid) reportUnusedNetworks(reporter, topology);
  return isValid ? topology : null;
}

/** Names have no underscores, so unique names also give unique template variables. */
function reportInvalidNames({ report }: Reporter, { machines, networks }: Topology): void {
  const lint = (names: readonly string[], reserved: RegExp, list: string, ...key: string[]) => {
    for (const [index, name] of names.entries()) {
      const path = [list, index, ...key];
      if (reserved.test(name))
        report(path, `the name "${name}" is reserved; expected another name`);
      else if (names.indexOf(name) !== index)
        report(path, `the name "${name}" is used twice in ${list}, but names must be unique`);
    }
  };
  lint(networks, RESERVED_NETWORK_NAME, 'networks');
  const machineNames = machines.map(({ name }) => name);
  lint(machineNames, RESERVED_MACHINE_NAME, 'machines', 'name');
}

function reportInvalidInterfaces(reporter: Reporter, { machines, networks }: Topology): void {
  for (const [index, machine] of machines.entries()) {
    for (const [position, network] of (machine.networks ?? []).entries()) {
      const path = ['machines', index, 'networks', position];
      if (!networks.includes(network)) reportUnknown(reporter, path, network, networks);
      else if (machine.role === 'node' && position === 0 && network !== networks[0])
        reporter.report(
          path,
          `the first interface of a node must be on the first network, "${networks[0]}"`,
        );
    }
  }
}

function reportInvalidMachines({ report }: Reporter, { machines }: Topology): void {
  const required = machines.filter(({ optional }) => optional !== true);
  if (!required.some(({ role }) => role === 'node'))
    report(['machines'], 'expected at least one machine with the role "node" that is not optional');
  if (required.length < MACHINE_COUNT.min)
    report(['machines'], `expected at least ${MACHINE_COUNT.min} machines that are not optional`);
  for (const [index, { optional }] of machines.slice(0, required.length).entries())
    if (optional === true)
      report(['machines', index, 'optional'], 'optional machines must come after all others');
}

function reportUnusedNetworks({ report }: Reporter, topology: Topology): void {
  const machines = getMachines(createLayout(topology));
  // Count at least two machines, so that this does not repeat an error of reportInvalidMachines.
  const required = machines.slice(0, Math.max(MACHINE_COUNT.min, getMinMachineCount(topology)));
  for (const [index, name] of topology.networks.entries()) {
    const members = machines.filter(({ links }) => links.some(({ network }) => network === name));
    if (members.length < 2)
      report(
        ['networks', index],
        `the network "${name}" must connect at least 2 machines, but it connects ${members.length}`,
      );
    else if (index === 0 && members.filter((machine) => required.includes(machine)).length < 2)
      report(
        ['networks', index],
        `the first network must connect at least 2 machines that are not optional`,
      );
  }
}

/**
 * Compares a topology with the one that a lesson was written for. Returns what the lesson needs but
 * does not get, such as 'the role "node" for node2', or null if the machines are suitable.
 */
export function findTopologyMismatch(needed: Topology, { machines }: Topology): string | null {
  const missing: string[] = [];
  for (const { name, role, optional, disks = defaultDisksMiB } of needed.machines) {
    const machine = machines.find((other) => other.name === name);
    const diskSizes = machine?.disks ?? defaultDisksMiB;
    if (machine === undefined) missing.push(name);
    else if (machine.role !== role) return `the role "${role}" for ${name}`;
    else if (optional && !machine.optional) return `"optional: true" for ${name}`;
    else if (disks.some((sizeMiB, index) => (diskSizes[index] ?? 0) < sizeMiB))
      return `at least "disks: [${disks.join(', ')}]" for ${name}`;
  }
  return missing.length === 0 ? null : `machines that this topology lacks: ${missing.join(', ')}`;
}
