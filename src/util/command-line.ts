import { listUserPids, readProcessArgs } from './linux-processes.ts';
import { getProcessIdentity } from './process.ts';
import { runPs } from './ps.ts';

// Reads the command lines of processes. Linux provides the exact arguments in /proc. Other systems
// need ps(1), whose output is split at spaces, even inside an argument.

const isLinux = (): boolean => process.platform === 'linux';

/** Runs ps(1) with the given options, and returns the PID and arguments of each listed process. */
function listWithPs(...selection: string[]): { pid: number; args: string[] }[] {
  const stdout = runPs('-ww', '-o', 'pid=', '-o', 'args=', ...selection);
  return [...stdout.matchAll(/^ *(\d+) +(.*)$/gm)].map(([, pid, line = '']) => ({
    pid: Number(pid),
    args: line.split(' '),
  }));
}

/** Returns the arguments of a process, or an empty array if the process does not exist. */
export const readCommandLine = (pid: number): string[] =>
  isLinux() ? readProcessArgs(pid) : (listWithPs('-p', String(pid))[0]?.args ?? []);

/**
 * Returns true if a command line appears to run the given program, that is, if the base name of an
 * argument starts with the program's name.
 *
 * On Linux, the first six arguments are searched, because an interpreter or `unshare` may come
 * before the program. On other systems, all arguments are searched, because the command line comes
 * from ps(1) and is split at every space.
 */
const mentionsProgram = (args: readonly string[], program: string): boolean =>
  (isLinux() ? args.slice(0, 6) : args).some((arg) =>
    (arg.split('/').pop() ?? '').startsWith(program),
  );

/**
 * Finds a user's running processes whose command line contains the name of the given program.
 * @param uid The default is the current user.
 */
export function findProcesses(
  program: string,
  uid = process.getuid?.(),
): { pid: number; args: string[] }[] {
  const processes = isLinux()
    ? listUserPids(uid).map((pid) => ({ pid, args: readProcessArgs(pid) }))
    : listWithPs('-x', '-U', String(uid));
  return processes.filter(
    ({ pid, args }) => mentionsProgram(args, program) && getProcessIdentity(pid) !== null,
  );
}
