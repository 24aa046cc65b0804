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
import type { Finding } from '../findings.ts';
import type { Os } from '../os.ts';
import { createInstallFix } from '../remedies.ts';
import {
  getFirstLine,
  isInstalled,
  isVersionAtLeast,
  type RequirementCheck,
} from '../requirement.ts';

/** Returns true if a Node.js version matches `engines` in package.json. */
function isSupportedNode(version: string): boolean {
  const major = Number.parseInt(version, 10);
  if (major === 20) return isVersionAtLeast(version, '20.19');
  if (major === 22) return isVersionAtLeast(version, '22.13');
  return major >= 24;
}

export const checkNode: RequirementCheck = ({ facts, os }) => {
  const isMet = isSupportedNode(facts.nodeVersion);
  return {
    id: 'node',
    title: 'Node.js',
    status: isMet ? 'ok' : 'too-old',
    found: `Node.js ${facts.nodeVersion}`,
    needed: 'Node.js 20.19 or a later 20.x, 22.13 or a later 22.x, or 24 or newer',
    fix: isMet
      ? null
      : {
          explanation: hasSupportedNodePackage(os)
            ? `Install the nodejs package of ${os.base ?? os.name}, or download Node.js from https://nodejs.org/en/download`
            : `The Node.js package of ${os.name} is too old. Download Node.js from https://nodejs.org/en/download`,
          packages: [],
          commands: [],
        },
  };
};

/** Returns true if the distribution's nodejs package is version 20.19 or newer. */
const hasSupportedNodePackage = ({ family, version }: Os): boolean =>
  (family === 'debian' && (version === null || version >= 13)) ||
  (family === 'ubuntu' && version !== null && version >= 25.1) ||
  family === 'fedora' ||
  family === 'arch';

/**
 * Checks that the host has an x86-64 CPU. Returns null if it does, and otherwise a result that
 * reports the problem. The VirtualBox and VMware providers need such a CPU, because they cannot
 * emulate another architecture.
 */
export const checkX86Processor: RequirementCheck = ({ facts: { arch }, options }) =>
  arch === 'x64'
    ? null
    : {
        id: 'processor',
        title: 'Processor',
        status: 'missing',
        found: arch,
        needed: 'the host must have an x86-64 (Intel or AMD) processor to use this provider',
        fix: {
          explanation: 'Use the QEMU provider on this host.',
          packages: [],
          commands: [halabCommand(options.labName, 'doctor --provider qemu')],
        },
      };

/**
 * The length of libvirt's longest socket path below the runtime directory, without the machine's
 * name. A whole socket path is limited to 107 bytes (unix(7)).
 */
const SOCKET_SUFFIX_BYTES = '/c/libvirt/qemu/channel/target/domain-99-halab_/org.qemu.guest_agent.0'
  .length;

export const checkRunDir: RequirementCheck = ({ options, facts }) => {
  const { dir, writable } = facts.runParent;
  const { machines } = options.topology ?? defaultTopology;
  const [longestName = ''] = machines.map(({ name }) => name).sort((a, b) => b.length - a.length);
  const maxBytes = 107 - SOCKET_SUFFIX_BYTES - longestName.length;
  const excessBytes = Buffer.byteLength(options.runDir) - maxBytes;
  const isShortEnough = excessBytes <= 0;
  return {
    id: 'run-dir',
    title: 'Socket directory',
    status: isShortEnough && writable ? 'ok' : 'missing',
    needed: `the socket directory must be writable, and its path must be at most ${maxBytes} bytes long`,
    found: !isShortEnough
      ? `the path ${options.runDir} is too long (${Buffer.byteLength(options.runDir)} bytes)`
      : writable
        ? options.runDir
        : `you cannot write to ${dir}`,
    fix: !isShortEnough
      ? {
          explanation: `Socket paths include the names of the machines, such as "${longestName}". In course.yaml, use names of at most ${longestName.length - excessBytes} characters.`,
          packages: [],
          commands: [],
        }
      : !writable
        ? {
            explanation: `Take ownership of ${dir}, or remove it.`,
            packages: [],
            commands: [`sudo rm -r ${dir}`],
          }
        : null,
  };
};

export const checkSsh: RequirementCheck = async ({ run, os }) => {
  const [client, keygen] = await Promise.all([run(['ssh', '-V']), run(['ssh-keygen', '-?'])]);
  const missing = [
    ...(isInstalled(client) ? [] : ['ssh']),
    ...(isInstalled(keygen) ? [] : ['ssh-keygen']),
  ];
  return {
    id: 'ssh',
    title: 'OpenSSH client',
    status: missing.length === 0 ? 'ok' : 'missing',
    needed: 'ssh and ssh-keygen',
    found:
      missing.length === 0
        ? (getFirstLine(client).split(',')[0] ?? '')
        : `cannot find ${missing.join(' or ')}`,
    fix: missing.length === 0 ? null : createInstallFix(['ssh'], os),
  };
};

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
export function describeLowMemory(findings: readonly Finding[]): string | null {
  const finding = findings.find(({ id, status }) => id === 'memory' && status === 'warning');
  if (finding === undefined) return null;
  const { found: availableMemory, needed: requiredMemory } = finding;
  const { explanation = '', commands = [] } = finding.fix ?? {};
  const advice =
    commands.length === 0 ? explanation : explanation.replace(/\.$/, `: ${commands.join(', ')}`);
  return `${availableMemory}, but the lab needs ${requiredMemory}. ${advice}`;
}

/**
 * Disk space for three copies of the box (packed, in Vagrant and in libvirt) and for what the VMs
 * write. The box build needs the same amount earlier, in its own directory (see box.ts).
 */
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
