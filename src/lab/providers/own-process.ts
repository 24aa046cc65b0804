import { spawn } from 'node:child_process';
import { closeSync, rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import { commandLine, isRunning, processesRunning } from '../../util/command-line.ts';
import { HalabError } from '../../util/errors.ts';
import { openLogFile } from '../../util/log-file.ts';
import { makeDir } from '../../util/paths.ts';
import { endProcess, isStill, isStopped, markOf, markWord, readMark } from '../../util/process.ts';
import { waitFor } from '../../util/wait.ts';
import type { Lab } from '../lab.ts';

/** A process that a lab has of its own. It outlives the halab that starts it, and there is never a second one. */
export interface OwnProcess {
  /** What it is, as a sentence begins: "The switch of the cluster network". */
  readonly title: string;
  /** What Node runs. It writes its mark into `pidFile`, its first argument, once it is at work. */
  readonly program: string;
  readonly pidFile: string;
  /** What it is told beside that. */
  readonly words: readonly string[];
  /** The folder that it holds a lock on. */
  readonly folder: string;
  /** Where all goes that it says. */
  readonly logFile: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** Puts around the command what it is to run in. */
  readonly wrap?: (command: readonly string[]) => string[];
}

/** Starts, looks at and ends a process of a lab's. */
export interface ProcessControl {
  /** Starts it unless it is at work. */
  start(lab: Lab): Promise<void>;
  isAtWork(lab: Lab): boolean;
  end(lab: Lab): Promise<void>;
}

/** Exit code of flock(1) when another process holds the lock. */
const lockedCode = 75;

/**
 * The command, so run that it holds a lock on a folder as long as it lives. That does two things: there is never a
 * second one, and systemd-tmpfiles, which clears /tmp of what is old, leaves a folder alone that somebody has locked
 * (tmpfiles.d(5), Age).
 */
export const locking = (folder: string, command: readonly string[]): string[] => [
  ...(process.platform === 'linux' ? byFlock : byPerl),
  folder,
  ...command,
];

const byFlock = [
  'flock',
  '--exclusive',
  '--nonblock',
  '--no-fork',
  '--conflict-exit-code',
  String(lockedCode),
];

/** macOS has Perl in its place. With $^F the file stays open in the program that Perl becomes (perlvar). */
const byPerl = [
  'perl',
  '-MFcntl=:flock',
  '-e',
  `$^F = 255; open(my $folder, "<", shift) or die "$!\\n"; flock($folder, LOCK_EX | LOCK_NB) or exit ${lockedCode}; exec { $ARGV[0] } @ARGV or die "$!\\n"`,
];

/**
 * Starts a process unless it is at work; one that is stopped (SIGSTOP) does nothing, and is ended before.
 * @throws HalabError when it does not start.
 */
export async function startOwn(own: OwnProcess): Promise<void> {
  if (isAtWork(own)) return;
  await Promise.all(processesOf(own).filter(isStopped).map(endProcess));
  makeDir(dirname(own.logFile));
  const started = performance.now();
  let launched: Launched | null = null;
  const isOn = await waitFor(
    () => {
      if (isAtWork(own)) return true;
      const end = launched?.end ?? null;
      if (end !== null && end !== lockedCode)
        throw new HalabError(`${own.title} could not be started.`, {
          reason:
            typeof end === 'number' ? `It ended with exit code ${end}; see ${own.logFile}` : end,
          next: 'halab doctor --fix',
        });
      // Another halab was quicker, and its process will do; or systemd-tmpfiles, which locks what it looks into for a moment.
      if (end === lockedCode) launched = null;
      if (launched !== null) return null;
      const [found] = processesOf(own);
      if (found === undefined) launched = launch(own);
      else if (performance.now() - started >= fileWithin) return noteAgain(own, found);
      return null;
    },
    { timeoutMs: startWithin, intervalMs: 50 },
  );
  if (isOn === null)
    throw new HalabError(`${own.title} did not start within ${startWithin / 1000} s.`, {
      reason: `What it said: ${own.logFile}`,
      next: 'halab doctor',
    });
}

/** Milliseconds in which a process is at work, on a computer that has much else to do: one that ends is noticed at once. */
const startWithin = 60_000;
/** Milliseconds in which a process that somebody else starts writes its file. */
const fileWithin = 2000;

/** Writes the file anew of a process that runs: it is gone, or an older halab's, which holds the bare id. @returns null when the process does not work. */
function noteAgain({ pidFile }: OwnProcess, pid: number): true | null {
  const mark = markOf(pid);
  if (mark === null || isStopped(pid)) return null;
  writeFileAtomic.sync(pidFile, `${markWord(mark)}\n`, { mode: 0o600 });
  return true;
}

/** A process that was started here; `end`: its exit code once it has ended, or why it has none. */
interface Launched {
  end: number | string | null;
}

function launch(own: OwnProcess): Launched {
  const log = openLogFile(own.logFile, 'further');
  const node = [process.execPath, own.program, own.pidFile, ...own.words];
  const [locker = '', ...words] = locking(own.folder, own.wrap?.(node) ?? node);
  const child = spawn(locker, words, {
    detached: true,
    stdio: ['ignore', log, log],
    cwd: '/',
    env: { ...process.env, ...own.environment },
  });
  closeSync(log);
  child.unref();
  const launched: Launched = { end: null };
  child.once('error', (error: NodeJS.ErrnoException) => {
    launched.end =
      error.code === 'ENOENT'
        ? `There is no ${locker}${locker === 'flock' ? ', of util-linux' : ''}.`
        : error.message;
  });
  child.once('exit', (code, signal) => {
    launched.end = code ?? `It was ended by ${signal}.`;
  });
  return launched;
}

const isOwn = ({ program, pidFile }: OwnProcess, pid: number): boolean =>
  isRunning(pid, basename(program, '.js')) && commandLine(pid).includes(pidFile);

/** Whether the process runs and has said that it is at work. */
export function isAtWork(own: OwnProcess): boolean {
  const mark = readMark(own.pidFile);
  return mark !== null && isStill(mark) && isOwn(own, mark.pid) && !isStopped(mark.pid);
}

/** All processes that are this one, whatever became of their files. */
const processesOf = (own: OwnProcess): number[] =>
  processesRunning(basename(own.program, '.js')).flatMap(({ pid, words }) =>
    words.includes(own.pidFile) ? [pid] : [],
  );

export async function endOwn(own: OwnProcess): Promise<void> {
  await Promise.all(processesOf(own).map(endProcess));
  rmSync(own.pidFile, { force: true });
}
