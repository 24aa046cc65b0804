import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { HalabError } from '../../util/errors.ts';
import { describeFailure, runLocally } from '../../util/local-runner.ts';
import { mainScript, makeDir } from '../../util/paths.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import type { SeatLimits } from '../capacity.ts';

/** How the local spawner keeps one seat apart from the others. */
export interface Confinement {
  /** Creates the seat's home directory, and whatever else `wrap` needs. */
  prepare(): Promise<void>;
  /** Returns a command line that runs a command as the seat. */
  wrap(command: readonly string[]): string[];
  /** Ends what the seat's process has left running, if that can be done. */
  killProcesses(): Promise<void>;
  /** Brings the directory of a stopped seat into a state that can be copied. */
  unmount(): Promise<void>;
  /** Ends the seat's VMs, and deletes its directory. */
  remove(): Promise<void>;
}

/** Returns the HALAB_HOME of the seat in a directory. */
export const getSeatHome = (dir: string): string => join(dir, 'home');

async function runOrThrow(message: string, command: readonly string[], env = {}): Promise<void> {
  const result = await runLocally(command, { env, timeoutMs: 180_000 });
  if (result.exitCode === 0) return;
  // The command line may be a whole script, which would hide the error.
  const reason =
    result.stderr.trim() || describeFailure({ ...result, command: command.slice(0, 1) });
  throw new HalabError(message, { reason });
}

interface OwnAccount {
  readonly account: string;
  /** The group of all seats. No other user but root can enter the parent of `dir`. */
  readonly group: string;
  readonly dir: string;
  readonly usesKvm: boolean;
  readonly limits: SeatLimits;
}

/** Gives a seat a Unix account, with limits on memory, CPU, processes and disk. Needs root. */
export function confineToOwnAccount(options: OwnAccount): Confinement {
  const { account, group, dir, usesKvm, limits } = options;
  const script = loadShellScript('classroom/spawners/scripts/seat-account.sh', {
    account,
    group,
    dir,
    memory_mib: limits.memoryMiB,
    cpus: limits.cpus,
    tasks: limits.tasks,
    disk_mib: limits.diskMiB,
    uses_kvm: String(usesKvm),
  });
  const buildCommand = (...args: string[]): string[] => ['bash', '-c', script, 'bash', ...args];
  return {
    prepare: () => runOrThrow(`Cannot set up the account ${account}.`, buildCommand('prepare')),
    wrap: (command) => [
      'unshare',
      '--mount',
      '--propagation=slave',
      ...buildCommand('run', ...command),
    ],
    killProcesses: () =>
      runOrThrow(`Cannot end the processes of ${account}.`, buildCommand('kill')),
    unmount: () => runOrThrow(`Cannot unmount the disk of ${account}.`, buildCommand('unmount')),
    remove: () => runOrThrow(`Cannot remove the account ${account}.`, buildCommand('remove')),
  };
}

/** Deletes the group of a classroom's seats, if it exists. */
export async function removeGroup(group: string): Promise<void> {
  if ((await runLocally(['getent', 'group', group])).exitCode === 0)
    await runOrThrow(`Cannot remove the group ${group}.`, ['groupdel', group]);
}

/** Runs a seat under the hub's own account, without any limit. */
export const shareHubAccount = (dir: string): Confinement => ({
  prepare: async () => makeDir(getSeatHome(dir)),
  wrap: (command) => [...command],
  killProcesses: async () => {},
  unmount: async () => {},
  async remove() {
    const destroy = [process.execPath, mainScript, 'destroy', '--all', '--yes'];
    if (existsSync(getSeatHome(dir)))
      await runOrThrow("Cannot delete the seat's labs.", destroy, { HALAB_HOME: getSeatHome(dir) });
    rmSync(dir, { recursive: true, force: true });
  },
});
