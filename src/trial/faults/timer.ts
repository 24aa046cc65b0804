import { spawn } from 'node:child_process';
import type { ActiveFault } from '../../lab/state/lab.ts';
import { HalabError } from '../../util/errors.ts';
import { mainScript } from '../../util/paths.ts';
import { getProcessIdentity } from '../../util/process.ts';

/**
 * Starts a background process on the host that reverts a fault after the given time. The background
 * process keeps running if halab exits. It is needed for faults that the VM cannot revert by
 * itself, such as a paused VM.
 * @returns The PID and start time of the background process, to be saved in the lab's state file.
 * @throws HalabError if the process cannot be started.
 */
export function startExpiryTimer(
  labName: string,
  kind: string,
  machine: string,
  seconds: number,
  link?: string,
): Pick<ActiveFault, 'timer' | 'timerStarted'> {
  const args = [
    mainScript,
    '--lab',
    labName,
    'fault',
    '--undo',
    '--after',
    String(seconds),
    kind,
    machine,
    ...(link === undefined ? [] : ['--link', link]),
  ];
  const child = spawn(process.execPath, args, { detached: true, stdio: 'ignore', cwd: '/' });
  child.unref();
  // The missing PID already reveals a failure, before this event arrives.
  child.once('error', () => undefined);
  if (child.pid === undefined) {
    throw new HalabError(
      'No fault was injected, because halab could not start the timer that would revert the fault later.',
      {
        reason: 'The host cannot start any more processes at the moment.',
        next: 'Close some programs and try again.',
      },
    );
  }
  return { timer: child.pid, timerStarted: getProcessIdentity(child.pid)?.started ?? null };
}
