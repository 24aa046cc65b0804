import { constants, existsSync, statfsSync } from 'node:fs';
import { release, totalmem, userInfo } from 'node:os';
import { dirname, resolve } from 'node:path';
import { hasAccess, tryReadText } from '../../util/read-file.ts';
import { type BuildLocation, listBuildLocations } from '../box/build-location.ts';
import { type HostEnvironment, readHostEnvironment } from './environment.ts';

/**
 * Facts about the host that can be read without starting a process. They are plain data, so tests
 * can use recorded ones.
 */
export interface HostFacts {
  /** The value of `process.platform`, such as "linux", "darwin" or "win32". */
  readonly platform: string;
  /** The value of `process.arch`, such as "x64" or "arm64". */
  readonly arch: string;
  readonly nodeVersion: string;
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
  /**
   * True if the user's first ranges in /etc/subuid and /etc/subgid (subuid(5)) are large enough to
   * build a Debian system.
   */
  readonly hasSubordinateIds: boolean;
  /** The start of a large enough subordinate ID range that no user has yet. */
  readonly firstFreeId: number;
  /** True if the user is in /etc/passwd. LDAP and Active Directory users are not. */
  readonly isLocalUser: boolean;
  /**
   * The sysctl(8) assignments needed to allow unprivileged user namespaces. Empty if no kernel
   * setting forbids them.
   */
  readonly namespaceSettings: readonly string[];
  /** Candidate directories for the box build, in order of preference. */
  readonly buildLocations: readonly BuildLocation[];
  /** True if the Debian archive keyring is installed in /usr/share/keyrings. */
  readonly hasDebianKeyring: boolean;
  /** The lab's runtime directory or its nearest existing ancestor, and whether it is writable. */
  readonly runParent: { readonly dir: string; readonly writable: boolean };
  readonly environment: HostEnvironment;
}

/**
 * Collects facts about the host, such as its operating system, memory, free disk space and access
 * to KVM. The facts come from /proc, /etc and Node's `os` module. The directories in `dirs` need
 * not exist yet.
 * @throws The error from statfs(2) if the data directory's file system cannot be queried.
 */
export function readHostFacts(dirs: { dataDir: string; runDir: string }): HostFacts {
  const meminfo = readOrEmpty('/proc/meminfo');
  const available = /^MemAvailable:\s+(\d+) kB$/m.exec(meminfo)?.[1];
  const { uid, username } = userInfo();
  const dataParent = findExistingAncestor(dirs.dataDir);
  const disk = statfsSync(dataParent);
  const runParent = findExistingAncestor(dirs.runDir);
  return {
    platform: process.platform,
    arch: process.arch,
    nodeVersion: process.versions.node,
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
    hasSubordinateIds: subordinateFiles.every(
      (file) => (readIdRanges(file, username)[0]?.count ?? 0) >= REQUIRED_SUBORDINATE_IDS,
    ),
    firstFreeId: findFreeIdRange(),
    isLocalUser: readOrEmpty('/etc/passwd')
      .split('\n')
      .some((line) => line.startsWith(`${username}:`)),
    namespaceSettings: namespaceLimits.flatMap(({ name, forbids, allow }) =>
      readOrEmpty(`/proc/sys/${name.replaceAll('.', '/')}`).trim() === forbids
        ? [`${name}=${allow}`]
        : [],
    ),
    buildLocations: listBuildLocations(),
    hasDebianKeyring: existsSync('/usr/share/keyrings/debian-archive-keyring.gpg'),
    runParent: {
      dir: runParent,
      writable: hasAccess(runParent, constants.W_OK | constants.X_OK),
    },
    environment: readHostEnvironment({ user: username, kernelRelease: release() }),
  };
}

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

const subordinateFiles = ['/etc/subuid', '/etc/subgid'];
/** The size of the range that useradd(8) assigns. Debian uses IDs up to 65534 (nobody). */
export const REQUIRED_SUBORDINATE_IDS = 65_536;

/**
 * Reads the subordinate ID ranges from /etc/subuid or /etc/subgid. If `user` is given, returns only
 * that user's ranges. Entries are matched by user name and not by UID, because mmdebstrap requires
 * the name.
 */
const readIdRanges = (file: string, user?: string): { start: number; count: number }[] =>
  readOrEmpty(file)
    .split('\n')
    .map((line) => line.split(':'))
    .filter(([name = '', start, count]) => (user ?? name) === name && start && count)
    .map(([, start, count]) => ({ start: Number(start), count: Number(count) }));

/**
 * Finds a subordinate ID range that is not assigned to any user in /etc/subuid or /etc/subgid, and
 * returns the first ID of that range. The search starts at 100000, as in useradd(8).
 */
const findFreeIdRange = (): number =>
  subordinateFiles
    .flatMap((file) => readIdRanges(file))
    .sort((a, b) => a.start - b.start)
    .reduce(
      (free, { start, count }) =>
        start + count <= free || start >= free + REQUIRED_SUBORDINATE_IDS ? free : start + count,
      100_000,
    );

/** Settings that forbid user namespaces: on older Debian kernels, on Ubuntu, and on any kernel. */
const namespaceLimits = [
  { name: 'kernel.unprivileged_userns_clone', forbids: '0', allow: '1' },
  { name: 'kernel.apparmor_restrict_unprivileged_userns', forbids: '1', allow: '0' },
  { name: 'user.max_user_namespaces', forbids: '0', allow: '15000' },
] as const;
