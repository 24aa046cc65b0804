import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { textOf } from './read-file.ts';
import { waitFor } from './wait.ts';

/**
 * A process as a record can name it. The id alone is given to another process in time, and after a reboot soon; with
 * the time of its start and the boot in which that was there is no other.
 */
export interface ProcessMark {
  readonly pid: number;
  /** Made of the boot and the time of its start: 16 hexadecimal digits. */
  readonly started: string;
}

/**
 * Where the system tells of processes in files, as Linux does; null: it does not, and ps(1) is asked. A test names a folder
 * of its own, or none.
 */
type Proc = string | null;
const usualProc = (): Proc => (process.platform === 'linux' ? '/proc' : null);

/** A process that lives: neither has it ended, nor is it a zombie. */
interface Life {
  /** When it started, as the system says it: no other process that has had its id says the same. */
  readonly start: string;
  /** Whether it is stopped (SIGSTOP, Ctrl-Z, a debugger): it lives and does nothing. */
  readonly isStopped: boolean;
}

const lifeOf = (pid: number, proc: Proc): Life | null =>
  proc === null ? lifeByPs(pid) : lifeByProc(pid, proc);

/** The mark of a process that lives: null when there is none of that id, or it has ended (a zombie has). */
export function markOf(pid: number, proc = usualProc()): ProcessMark | null {
  const life = lifeOf(pid, proc);
  if (life === null) return null;
  return { pid, started: createHash('sha256').update(life.start).digest('hex').slice(0, 16) };
}

/** Whether the process that the mark was made of still lives. */
export const isStill = ({ pid, started }: ProcessMark, proc = usualProc()): boolean =>
  markOf(pid, proc)?.started === started;

/** A mark as one word, for a file or a folder's name: "4711-0123456789abcdef". */
export const markWord = ({ pid, started }: ProcessMark): string => `${pid}-${started}`;

/** Reads markWord's; null for what is none, such as the bare id that an older halab wrote: whose it is now, nobody knows. */
export function parseMark(text: string): ProcessMark | null {
  const [, pid, started] = /^([1-9]\d*)-([0-9a-f]{16})$/.exec(text.trim()) ?? [];
  return pid === undefined || started === undefined ? null : { pid: Number(pid), started };
}

/** The mark that a file holds; null when it is not there or holds none. */
export const readMark = (file: string): ProcessMark | null => parseMark(textOf(file) ?? '');

function lifeByProc(pid: number, proc: string): Life | null {
  const text = textOf(`${proc}/${pid}/stat`) ?? '';
  // The fields of proc_pid_stat(5) from the third on: the second is the program's name in parentheses, and may hold any letters.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [state = ''] = fields;
  // Field 22: ticks since the boot. proc_sys_kernel(5), random: boot_id is another one after each boot.
  const ticks = fields[22 - 3];
  if (ticks === undefined || state === 'Z' || state === 'X') return null;
  const boot = textOf(`${proc}/sys/kernel/random/boot_id`)?.trim() ?? '';
  return { start: `${boot} ${ticks}`, isStopped: state === 'T' || state === 't' };
}

/**
 * ps(1) of POSIX has no time of the start, that of macOS and the BSDs has: lstart, with the date, so that no boot is needed. It
 * is told in the time of a place, and a laptop goes to others.
 */
function lifeByPs(pid: number): Life | null {
  const { status, stdout } = spawnSync('ps', ['-o', 'state=', '-o', 'lstart=', '-p', String(pid)], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C', TZ: 'UTC0' },
  });
  const [, state = '', start] = /^\s*(\S+)\s+(\S.*?)\s*$/m.exec(stdout ?? '') ?? [];
  if (status !== 0 || start === undefined || state.startsWith('Z')) return null;
  return { start, isStopped: state.startsWith('T') };
}

/** Whether a process is stopped (SIGSTOP, Ctrl-Z, a debugger): it lives and does nothing. */
export const isStopped = (pid: number): boolean => lifeOf(pid, usualProc())?.isStopped === true;

/** Sends a signal to a process, or to its group by the negative id. @returns false when it has ended meanwhile. */
export function sendSignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ESRCH' || (code === 'EPERM' && isDeadGroup(pid))) return false;
    throw error;
  }
}

/** A group whose leader has ended, and whom nobody has taken in yet: macOS then says EPERM (XNU, killpg1), and Linux nothing. */
const isDeadGroup = (pid: number): boolean => pid < 0 && markOf(-pid) === null;

/** Ends a process that was found just now: asks first, insists after 5 s. Returns when it is gone. */
export async function endProcess(pid: number): Promise<void> {
  const mark = markOf(pid);
  if (mark !== null) await endMarked(mark);
}

/** Ends the process that a mark was made of, as endProcess; nothing happens when that has ended. */
export async function endMarked(mark: ProcessMark): Promise<void> {
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    if (!isStill(mark)) return;
    sendSignal(mark.pid, signal);
    // One that is stopped takes a signal only when it runs again (signal(7)).
    sendSignal(mark.pid, 'SIGCONT');
    await waitFor(() => (isStill(mark) ? null : true), { timeoutMs: 5000, intervalMs: 50 });
  }
}

/**
 * Ends the halab that was to end a fault in time, by what the fault's record says of it; nothing happens when it has
 * ended, or is this very process.
 */
export async function endTimer(fault: {
  readonly timer: number | null;
  readonly timerStarted: string | null;
}): Promise<void> {
  const { timer: pid, timerStarted: started } = fault;
  if (pid !== null && started !== null && pid !== process.pid) await endMarked({ pid, started });
}
