import { existsSync, lstatSync, readdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '../../../util/durable-file.ts';
import {
  getHalabHome,
  getLibvirtCacheDir,
  getRootlessVagrantHome,
  makeDir,
} from '../../../util/paths.ts';
import { makeRunDir } from '../../../util/private-dir.ts';
import { tryReadText } from '../../../util/read-file.ts';
import type { Lab } from '../../state/lab.ts';
import { getSwitchSocketDir } from '../lan/switch-control.ts';
import { writeDaemonConfig } from './libvirt.ts';

/** Returns the directory of the libvirt storage pool, which holds the machines' disks. */
export const getPoolDir = (lab: Lab): string => join(lab.dir, 'images');

/**
 * Returns the directory for the files of the fencing daemon, fence_virtd. The directory holds the
 * daemon's configuration and the sockets through which the nodes send fencing requests.
 */
export const getFenceDeviceDir = (lab: Lab): string => join(lab.runDir, 'fence');

/**
 * Returns an alternative path to a file in the lab directory or in VAGRANT_HOME. The path goes
 * through a symlink in the lab's runtime directory, which avoids any special characters in the real
 * path.
 *
 * vagrant-libvirt writes paths into XML without escaping them. A non-ASCII character, apostrophe or
 * ampersand makes the plugin fail with "incompatible character encodings" or "attributes construct
 * error".
 */
export const getXmlSafePath = (lab: Lab, base: 'lab' | 'vagrant', ...segments: string[]): string =>
  join(lab.runDir, base[0] ?? '', ...segments);

/**
 * Creates the directories, symlinks and configuration file that the lab's libvirt daemon and
 * machines need. It is safe to call repeatedly.
 */
export function prepareDirs(lab: Lab): void {
  makeRunDir(lab.runDir);
  for (const dir of getRequiredDirs(lab)) makeDir(dir);
  writeDaemonConfig(getConfigHome(lab));
  copyCapabilityCache(lab);
  for (const { link, target } of getRequiredSymlinks(lab)) ensureSymlink(link, target);
}

/**
 * Gives a new libvirt daemon the QEMU capabilities that the host checks have cached. Probing them
 * takes seconds. libvirt discards a cache file that is out of date or incomplete.
 */
function copyCapabilityCache(lab: Lab): void {
  const path = join('libvirt', 'qemu', 'cache', 'capabilities');
  const source = join(getLibvirtCacheDir(getHalabHome()), path);
  const target = join(lab.dir, 'libvirt', 'cache', path);
  if (existsSync(target) || !existsSync(source)) return;
  makeDir(target);
  for (const name of readdirSync(source)) {
    // Another process may be replacing the file.
    const content = tryReadText(join(source, name));
    if (content !== null) writeFileDurably(join(target, name), content, { mode: 0o600 });
  }
}

/**
 * Returns true if every directory and symlink that `prepareDirs` creates exists. The lab's libvirt
 * daemon and machines need these paths.
 */
export const areDirsPrepared = (lab: Lab): boolean =>
  getRequiredDirs(lab).every((dir) => existsSync(dir)) &&
  getRequiredSymlinks(lab).every(({ link, target }) => readSymlink(link) === target);

/**
 * Returns the configuration directory of the lab's libvirt daemon. The directory is inside the lab
 * directory, so that the VM definitions survive a cleanup of /tmp. libvirt reaches the directory
 * through a symlink with a short path, because socket paths have a length limit.
 */
const getConfigHome = (lab: Lab): string => join(lab.dir, 'libvirt', 'config');

const getRequiredDirs = (lab: Lab): string[] => [
  getConfigHome(lab),
  join(lab.dir, 'libvirt', 'data'),
  join(lab.dir, 'libvirt', 'cache'),
  getPoolDir(lab),
  getSwitchSocketDir(lab),
  getFenceDeviceDir(lab),
];

const getRequiredSymlinks = (lab: Lab): { link: string; target: string }[] => [
  { link: join(lab.runDir, 'c'), target: getConfigHome(lab) },
  { link: getXmlSafePath(lab, 'lab'), target: lab.dir },
  { link: getXmlSafePath(lab, 'vagrant'), target: getRootlessVagrantHome() },
];

/** Returns a symlink's target, or null if the path is missing or not a symlink. */
const readSymlink = (link: string): string | null =>
  lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(link) : null;

function ensureSymlink(link: string, target: string): void {
  if (readSymlink(link) === target) return;
  rmSync(link, { force: true, recursive: true });
  symlinkSync(target, link);
}
