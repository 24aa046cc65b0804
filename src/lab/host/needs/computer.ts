import { machineMemory } from '../../layout.ts';
import { type Examination, firstLine, isAtLeast, started } from '../examination.ts';
import type { Finding } from '../findings.ts';
import { installFix } from '../fix-of.ts';
import type { Os } from '../os.ts';

export const node: Examination = ({ computer, os }) => {
  const fine = isAtLeast(computer.nodeVersion, '20.17');
  return {
    id: 'node',
    title: 'Node.js',
    status: fine ? 'ok' : 'too-old',
    found: `Node.js ${computer.nodeVersion}`,
    needed: 'Node.js 20.17 or newer',
    fix: fine
      ? null
      : {
          explain: hasNode(os)
            ? `The package nodejs of ${os.base ?? os.name} is new enough; or: https://nodejs.org/en/download`
            : `What ${os.name} packages is too old: https://nodejs.org/en/download`,
          packages: [],
          commands: [],
        },
  };
};

/** Whether the distribution packages a Node.js of 20.17 or newer under the name nodejs. */
const hasNode = ({ family, version }: Os): boolean =>
  (family === 'debian' && (version === null || version >= 13)) ||
  (family === 'ubuntu' && version !== null && version >= 25.04) ||
  family === 'fedora' ||
  family === 'arch';

/** VirtualBox and VMware run machines of the computer's own kind of processor, and emulate no other. */
export const processor: Examination = ({ computer: { arch } }) =>
  arch === 'x64'
    ? null
    : {
        id: 'processor',
        title: 'Processor',
        status: 'missing',
        found: arch,
        needed: 'an Intel or AMD processor, for machines of this kind',
        fix: {
          explain: 'Use QEMU on this computer.',
          packages: [],
          commands: ['halab doctor --provider qemu'],
        },
      };

/** What libvirt adds to the run folder for its longest socket, in bytes; a socket's path may have 107 (unix(7)). */
const longestSocket =
  '/c/libvirt/qemu/channel/target/domain-99-halab_storage/org.qemu.guest_agent.0'.length;

export const runFolder: Examination = ({ options, computer }) => {
  const { folder, writable } = computer.runParent;
  const room = 107 - longestSocket;
  const short = Buffer.byteLength(options.runDir) <= room;
  return {
    id: 'run-folder',
    title: 'Folder for sockets',
    status: short && writable ? 'ok' : 'missing',
    needed: `a folder that you may write to, its name at most ${room} bytes long`,
    found: !short
      ? `${options.runDir} is ${Buffer.byteLength(options.runDir)} bytes long`
      : writable
        ? options.runDir
        : `you may not write to ${folder}`,
    fix:
      short && !writable
        ? {
            explain: `Make ${folder} yours, or have it removed.`,
            packages: [],
            commands: [`sudo rm -r ${folder}`],
          }
        : null,
  };
};

export const ssh: Examination = async ({ run, os }) => {
  const [client, keygen] = await Promise.all([run(['ssh', '-V']), run(['ssh-keygen', '-?'])]);
  const lacks = [...(started(client) ? [] : ['ssh']), ...(started(keygen) ? [] : ['ssh-keygen'])];
  return {
    id: 'ssh',
    title: 'OpenSSH client',
    status: lacks.length === 0 ? 'ok' : 'missing',
    needed: 'ssh and ssh-keygen',
    found:
      lacks.length === 0 ? (firstLine(client).split(',')[0] ?? '') : `no ${lacks.join(' and no ')}`,
    fix: lacks.length === 0 ? null : installFix(['ssh'], os),
  };
};

/** MiB that a hypervisor takes for a machine besides the machine's own memory. */
const overhead = 160;

/** A lab as far as its need of memory goes, and what `halab up` is told to have it so. */
interface Size {
  readonly machines: 2 | 3;
  /** MiB of each machine. */
  readonly memory: number;
  readonly words: string;
}
const needOf = ({ machines, memory }: Omit<Size, 'words'>): number =>
  machines * (memory + overhead);

export const memory: Examination = ({ options, computer }) => {
  const { machines, memory = machineMemory.usual, areMade = false } = options;
  const need = needOf({ machines, memory });
  const available = computer.memoryAvailable ?? computer.memoryTotal;
  const rest = {
    id: 'memory',
    title: 'Memory',
    needed: `${need} MiB for ${machines} machines`,
    found:
      computer.memoryAvailable === null
        ? `${computer.memoryTotal} MiB in all`
        : `${available} of ${computer.memoryTotal} MiB are available`,
  };
  if (available >= need) return { ...rest, status: 'ok', fix: null };
  const { small } = machineMemory;
  // Three small machines before two: some lessons need three.
  const sizes: Size[] = [
    { machines, memory: small, words: '--memory small' },
    { machines: 2, memory, words: '--machines 2' },
    { machines: 2, memory: small, words: '--machines 2 --memory small' },
  ];
  const fitting = areMade
    ? undefined
    : sizes.find((size) => needOf(size) < need && needOf(size) <= available);
  return {
    ...rest,
    status: computer.memoryTotal >= need ? 'warning' : 'missing',
    fix: {
      explain: `Close other programs${fitting === undefined ? '' : ', or make a smaller lab'}.`,
      packages: [],
      commands: fitting === undefined ? [] : [`halab up ${fitting.words}`],
    },
  };
};

/** What is to be said before machines are made that have too little room: they come up all the same, slowly. null: nothing. */
export function scarceMemory(findings: readonly Finding[]): string | null {
  const scarce = findings.find(({ id, status }) => id === 'memory' && status === 'warning');
  if (scarce === undefined) return null;
  const { explain = '', commands = [] } = scarce.fix ?? {};
  const way = commands.length === 0 ? explain : explain.replace(/\.$/, `: ${commands.join(', ')}`);
  return `${scarce.found}, and the lab takes ${scarce.needed}. ${way}`;
}

/**
 * MiB on disk: the box three times (packed, in Vagrant, in libvirt) and what the machines write. The build takes as much
 * in a place of its own, before there is any of this (needs/box.ts).
 */
const diskNeeded = 4096;

export const disk: Examination = ({ options, computer }) => {
  const rest = { id: 'disk', title: 'Disk', needed: `${diskNeeded} MiB` };
  if (!computer.dataWritable) {
    return {
      ...rest,
      status: 'missing',
      found: `you may not write to ${options.dataDir}`,
      fix: {
        explain:
          'Let halab keep its data elsewhere: set HALAB_HOME to a folder of yours. Or mend this one, which is read-only or owned by another user.',
        packages: [],
        commands: [],
      },
    };
  }
  const fine = computer.diskFree >= diskNeeded;
  return {
    ...rest,
    status: fine ? 'ok' : 'missing',
    found: `${computer.diskFree} MiB are free for ${options.dataDir}`,
    fix: fine
      ? null
      : {
          explain:
            'Make room, or let halab keep its data elsewhere: set HALAB_HOME to a folder with room.',
          packages: [],
          commands: [],
        },
  };
};
