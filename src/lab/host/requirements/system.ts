import { halabCommand } from '../../../util/halab-command.ts';
import {
  createLayout,
  defaultTopology,
  getMachines,
  getMinMachineCount,
  machineMemoryMiB,
  sumMemoryMiB,
  type Topology,
} from '../../state/topology.ts';
import type { DoctorResult } from '../doctor-result.ts';
import type { RequirementCheck } from '../requirement.ts';

/** Memory that the hypervisor uses per VM in addition to the guest's memory. */
const VM_OVERHEAD_MIB = 160;

/** A lab size, with the `halab up` options that select it. */
interface LabSize {
  readonly machines: number;
  /** Memory per VM in MiB. */
  readonly memory: number;
  readonly upOptions: string;
}

const getRequiredMib = (
  topology: Topology,
  { machines, memory }: Omit<LabSize, 'upOptions'>,
): number =>
  sumMemoryMiB(getMachines({ ...createLayout(topology), machineCount: machines, memory })) +
  machines * VM_OVERHEAD_MIB;

/**
 * Checks that the host has enough memory for the VMs. If too little memory is available right now,
 * the result is a warning. If the host's total memory is too small, the lab cannot run. If the VMs
 * have not been created yet, the result also suggests using fewer or smaller VMs.
 */
export const checkMemory: RequirementCheck = ({ options, facts }) => {
  const { machines, memory = machineMemoryMiB.default, vmsExist = false } = options;
  const { topology = defaultTopology } = options;
  const requiredMib = getRequiredMib(topology, { machines, memory });
  const availableMib = facts.memoryAvailableMib ?? facts.memoryTotalMib;
  const base = {
    id: 'memory',
    title: 'Memory',
    needed: `${requiredMib} MiB for ${machines} VMs`,
    found:
      facts.memoryAvailableMib === null
        ? `${facts.memoryTotalMib} MiB in total`
        : `${availableMib} of ${facts.memoryTotalMib} MiB of memory are available`,
  };
  if (availableMib >= requiredMib) return { ...base, status: 'ok', fix: null };
  const { small } = machineMemoryMiB;
  const fewest = getMinMachineCount(topology);
  // Prefer smaller VMs to fewer VMs, because some lessons need all of them.
  const sizes: LabSize[] = [
    { machines, memory: small, upOptions: '--memory small' },
    { machines: fewest, memory, upOptions: `--machines ${fewest}` },
    { machines: fewest, memory: small, upOptions: `--machines ${fewest} --memory small` },
  ];
  const smallerLab = vmsExist
    ? undefined
    : sizes.find(
        (size) =>
          getRequiredMib(topology, size) < requiredMib &&
          getRequiredMib(topology, size) <= availableMib,
      );
  return {
    ...base,
    status: facts.memoryTotalMib >= requiredMib ? 'warning' : 'missing',
    fix: {
      explanation: `Close other applications to free memory${smallerLab === undefined ? '' : ', or create a smaller lab'}.`,
      packages: [],
      commands:
        smallerLab === undefined
          ? []
          : [halabCommand(options.labName, `up ${smallerLab.upOptions}`)],
    },
  };
};

/**
 * Returns a warning text if the host checks found too little available memory, and null otherwise.
 * halab shows the warning before it creates the VMs. With too little memory, the VMs still start,
 * but slowly.
 */
export function describeLowMemory(results: readonly DoctorResult[]): string | null {
  const result = results.find(({ id, status }) => id === 'memory' && status === 'warning');
  if (result === undefined) return null;
  const { found: availableMemory, needed: requiredMemory } = result;
  const { explanation = '', commands = [] } = result.fix ?? {};
  const advice =
    commands.length === 0 ? explanation : explanation.replace(/\.$/, `: ${commands.join(', ')}`);
  return `${availableMemory}, but the lab needs ${requiredMemory}. ${advice}`;
}

/** Disk space for two copies of the box (packed and in Vagrant) and for what the VMs write. */
const REQUIRED_DISK_MIB = 4096;

export const checkDisk: RequirementCheck = ({ options, facts }) => {
  const base = { id: 'disk', title: 'Disk', needed: `${REQUIRED_DISK_MIB} MiB` };
  if (!facts.dataWritable) {
    return {
      ...base,
      status: 'missing',
      found: `you cannot write to ${options.dataDir}`,
      fix: {
        explanation:
          "halab's data directory is read-only or belongs to another user. Fix its permissions, or set HALAB_HOME to a directory that you own.",
        packages: [],
        commands: [],
      },
    };
  }
  // The disks that a course declares start empty, so the lab can start without space for them.
  const growthMiB = (options.topology ?? defaultTopology).machines
    .flatMap(({ disks = [] }) => disks)
    .reduce((sum, sizeMiB) => sum + sizeMiB, 0);
  const growth = growthMiB === 0 ? '' : `, and up to ${growthMiB} MiB more as its data disks fill`;
  const isMet = facts.diskFreeMib >= REQUIRED_DISK_MIB + growthMiB;
  return {
    ...base,
    status: isMet ? 'ok' : facts.diskFreeMib >= REQUIRED_DISK_MIB ? 'warning' : 'missing',
    found: `${facts.diskFreeMib} MiB of disk space are free for ${options.dataDir} (the lab needs ${REQUIRED_DISK_MIB} MiB${growth})`,
    fix: isMet
      ? null
      : {
          explanation:
            'Free some disk space, or set HALAB_HOME to a directory on a disk with more space.',
          packages: [],
          commands: [],
        },
  };
};
