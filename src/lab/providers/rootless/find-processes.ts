import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findProcesses, isRunningProgram } from '../../../util/command-line.ts';
import { listUserPids, readProcessEnv } from '../../../util/linux-processes.ts';
import type { Lab } from '../../state/lab.ts';
import { readPid } from '../pid-file.ts';
import { sessionDaemons, toDomainName } from './libvirt.ts';

/**
 * Returns the pids of all libvirt daemons that were started for a lab. A daemon is recognised by
 * the value of XDG_RUNTIME_DIR in its environment.
 */
export const findLibvirtDaemons = (lab: Lab): number[] =>
  listUserPids().filter(
    (pid) =>
      readProcessEnv(pid).includes(`XDG_RUNTIME_DIR=${lab.runDir}`) &&
      sessionDaemons.some((daemon) => isRunningProgram(pid, daemon)),
  );

/**
 * Reads the pid files of the lab's libvirt daemons. Returns one pid for each kind of daemon
 * (libvirtd, virtqemud and so on), or null in its place if that daemon has no valid pid file.
 */
export const readLibvirtPidFiles = (lab: Lab): (number | null)[] =>
  sessionDaemons.map((daemon) => readPid(join(lab.runDir, 'libvirt', `${daemon}.pid`)));

/** Returns whether libvirt has run machines of a lab, but one machine has no QEMU process now. */
export const hasQemuDied = (lab: Lab, name: string): boolean =>
  existsSync(join(lab.runDir, 'libvirt', 'qemu', 'run')) &&
  !findQemuProcesses(lab).some(({ machine }) => machine === name);

/**
 * Returns the pid and machine name of each QEMU process of a lab, whether or not libvirt tracks it.
 * A process belongs to the lab if its command line mentions the lab's runtime directory.
 */
export function findQemuProcesses(lab: Lab): { pid: number; machine: string }[] {
  return findProcesses('qemu-system').flatMap(({ pid, args }) => {
    if (!args.some((arg) => arg.includes(`${lab.runDir}/`))) return [];
    const machine = lab.machines.find(({ name }) =>
      args.some((arg) => arg.startsWith(`guest=${toDomainName(name)},`)),
    );
    return [{ pid, machine: machine?.name ?? '' }];
  });
}
