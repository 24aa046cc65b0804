import { constants, existsSync, statfsSync } from 'node:fs';
import { release, totalmem, userInfo } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { hasAccess, tryReadText } from '../../util/read-file.ts';
import { type Arch, getCpuArch } from '../state/arch.ts';
import { type HostEnvironment, readHostEnvironment } from './environment.ts';
import { type Installer, installers } from './os.ts';

/**
 * Facts about the host that can be read without starting a process. They are plain data, so tests
 * can use recorded ones.
 */
export interface HostFacts {
  /** The value of `process.platform`, such as "linux", "darwin" or "win32". */
  readonly platform: string;
  /** The CPU's architecture as a `process.arch` value, such as "x64" or "arm64". */
  readonly arch: string;
  /** Null on Windows. */
  readonly uid: number | null;
  readonly user: string;
  /** The content of /etc/os-release, or "" if there is no such file. */
  readonly osRelease: string;
  readonly kernelRelease: string;
  /** An ID that changes with every boot, or "" if the system has none. */
  readonly bootId: string;
  readonly memoryTotalMib: number;
  /**
   * Memory that new processes can use without swapping (MemAvailable in proc_meminfo(5)), or null
   * if the system does not report it.
   */
  readonly memoryAvailableMib: number | null;
  /** Space available to this user on the file system of the data directory. */
  readonly diskFreeMib: number;
  /** True if the user can write to the data directory, or create it. */
  readonly dataWritable: boolean;
  readonly kvm: 'absent' | 'forbidden' | 'accessible';
  /** The package managers on PATH. */
  readonly installers: readonly Installer[];
  readonly environment: HostEnvironment;
}

/**
 * Collects facts about the host, such as its operating system, memory, free disk space and access
 * to KVM. The facts come from Node's `os` module, and on Linux from /proc and /etc. The data
 * directory need not exist yet.
 * @throws The error from statfs(2) if the data directory's file system cannot be queried.
 */
export function readHostFacts(dataDir: string): HostFacts {
  const meminfo = readOrEmpty('/proc/meminfo');
  const available = /^MemAvailable:\s+(\d+) kB$/m.exec(meminfo)?.[1];
  const { uid, username } = userInfo();
  const dataParent = findExistingAncestor(dataDir);
  const disk = statfsSync(dataParent);
  return {
    platform: process.platform,
    arch: getCpuArch(),
    uid: uid === -1 ? null : uid,
    user: username,
    osRelease: readOrEmpty('/etc/os-release') || readOrEmpty('/usr/lib/os-release'),
    kernelRelease: release(),
    bootId: readOrEmpty('/proc/sys/kernel/random/boot_id').trim(),
    memoryTotalMib: Math.floor(totalmem() / 2 ** 20),
    memoryAvailableMib: available === undefined ? null : Math.floor(Number(available) / 1024),
    diskFreeMib: Math.floor((disk.bavail * disk.bsize) / 2 ** 20),
    dataWritable: hasAccess(dataParent, constants.W_OK | constants.X_OK),
    kvm: !existsSync('/dev/kvm')
      ? 'absent'
      : hasAccess('/dev/kvm', constants.R_OK | constants.W_OK)
        ? 'accessible'
        : 'forbidden',
    installers: installers.filter(isOnPath),
    environment: readHostEnvironment({ user: username, kernelRelease: release() }),
  };
}

/**
 * Returns true if the host's CPU has the given architecture, so that VMs of that architecture need
 * no emulation.
 */
export const isNativeArch = (facts: Pick<HostFacts, 'arch'>, arch: Arch): boolean =>
  facts.arch === (arch === 'amd64' ? 'x64' : arch);

/** Reads a file, or returns "" if it is missing or unreadable. */
const readOrEmpty = (file: string): string => tryReadText(file) ?? '';

/**
 * Returns the absolute path of the directory if it exists, otherwise of its nearest existing
 * ancestor.
 */
function findExistingAncestor(dir: string): string {
  const path = resolve(dir);
  return existsSync(path) ? path : findExistingAncestor(dirname(path));
}

const isOnPath = (program: string): boolean =>
  (process.env.PATH ?? '')
    .split(delimiter)
    .some((dir) => hasAccess(join(dir, program), constants.X_OK));
