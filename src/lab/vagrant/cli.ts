import { closeSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { writeFileDurably } from '../../util/durable-file.ts';
import { HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { interruptedError, onAbort, throwIfAborted } from '../../util/interruption.ts';
import { englishLocaleEnv } from '../../util/locale.ts';
import { openLogFile } from '../../util/log-file.ts';
import { getHalabHome, getVagrantHome, makeDir, vagrantDir } from '../../util/paths.ts';
import {
  formatProcessIdentity,
  getProcessIdentity,
  isProcessAlive,
  type ProcessIdentity,
  readProcessIdentity,
  sendSignal,
  terminateByIdentity,
} from '../../util/process.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { tryReadText } from '../../util/read-file.ts';
import { runStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import { logCommand } from '../state/command-log.ts';
import { type Lab, labFiles } from '../state/lab.ts';

/**
 * Runs the vagrant command. Its output goes to a file instead of a pipe, so that Vagrant can finish
 * cleanly if halab is killed.
 */

/** One line of `vagrant --machine-readable` output, whose format is `time,target,type,data...`. */
export interface VagrantLine {
  /** The machine that the line is about, or an empty string. */
  readonly target: string;
  readonly type: string;
  readonly data: readonly string[];
}

/**
 * Parses one line of the output of `vagrant --machine-readable`. Returns null if the line is not in
 * the machine-readable format. For example, Vagrant prints `ssh-config` output and some errors as
 * plain text.
 */
export function parseVagrantLine(line: string): VagrantLine | null {
  const match = /^\d+,([^,]*),([^,]*)(?:,(.*))?$/.exec(line);
  if (match === null) return null;
  const unescapeField = (text: string): string =>
    text.replaceAll('%!(VAGRANT_COMMA)', ',').replaceAll('\\n', '\n').replaceAll('\\r', '');
  return {
    target: match[1] ?? '',
    type: match[2] ?? '',
    data: (match[3] ?? '').split(',').map(unescapeField),
  };
}

/** Returns the variables that make Vagrant operate on a lab, whatever the user's settings are. */
export const getVagrantEnvironment = (lab: Lab): NodeJS.ProcessEnv => ({
  VAGRANT_CWD: vagrantDir,
  VAGRANT_VAGRANTFILE: 'Vagrantfile',
  VAGRANT_HOME: getVagrantHome(),
  VAGRANT_DOTFILE_PATH: labFiles.vagrantState(lab),
  VAGRANT_DEFAULT_PROVIDER: 'halab',
  // An installed plugin would only slow Vagrant down, or break it.
  VAGRANT_NO_PLUGINS: '1',
  VAGRANT_CHECKPOINT_DISABLE: '1',
  // With any value, Vagrant in WSL fails unless it can run cmd.exe. halab needs no Windows access.
  VAGRANT_WSL_ENABLE_WINDOWS_ACCESS: undefined,
  HALAB_HOME: getHalabHome(),
  HALAB_CONFIG: labFiles.vagrantConfig(lab),
});

export interface VagrantOutcome {
  readonly exitCode: number | null;
  readonly lines: readonly VagrantLine[];
}

const getPidFile = (lab: Lab): string => join(lab.dir, 'vagrant.pid');

/**
 * Returns the Vagrant process that an earlier halab process started for this lab, or null if none
 * is running.
 */
export function findRunningVagrant(lab: Lab): ProcessIdentity | null {
  const identity = readProcessIdentity(getPidFile(lab));
  return identity !== null && isProcessAlive(identity) ? identity : null;
}

/**
 * Waits for any Vagrant process that an earlier halab command left running. That process holds
 * Vagrant's locks on the machines, so a new Vagrant command would fail.
 * @throws HalabError (exit code 130) if `signal` is aborted. The Vagrant process keeps running.
 */
export async function waitForEarlierVagrant(
  lab: Lab,
  emit: Emit,
  signal?: AbortSignal,
): Promise<void> {
  const earlierVagrant = findRunningVagrant(lab);
  if (earlierVagrant === null) return;
  const title = `Waiting for a Vagrant process (pid ${earlierVagrant.pid}) from an earlier halab command to finish`;
  await runStep(emit, { step: 'earlier', title }, async () => {
    const ended = await waitFor(() => (isProcessAlive(earlierVagrant) ? null : true), {
      timeoutMs: Number.POSITIVE_INFINITY,
      intervalMs: 500,
      signal,
    });
    if (ended === null) throw interruptedError();
  });
}

/**
 * Runs Vagrant and waits for it to exit. Each line of output is passed to `onLine`. If
 * `options.signal` is aborted, Vagrant receives SIGINT and is given time to clean up.
 * @throws HalabError if Vagrant cannot be started. Also throws, with exit code 130, if
 * `options.signal` was aborted before the call.
 */
export async function runVagrant(
  lab: Lab,
  args: readonly string[],
  options: { log: string; onLine?: (line: VagrantLine) => void; signal?: AbortSignal | undefined },
): Promise<VagrantOutcome> {
  throwIfAborted(options.signal);
  const logFile = join(labFiles.logs(lab), options.log);
  makeDir(labFiles.logs(lab));
  const log = openLogFile(logFile, 'truncate');
  const started = new Date();
  const child = execa('vagrant', [...args, '--machine-readable'], {
    cwd: vagrantDir,
    env: { ...englishLocaleEnv, ...getVagrantEnvironment(lab) },
    // execa accepts any file descriptor, although its types list only those up to 9.
    stdio: ['ignore', log as 3, log as 3],
    detached: true,
    reject: false,
  });
  closeSync(log);
  const identity = child.pid === undefined ? null : getProcessIdentity(child.pid);
  try {
    if (identity !== null)
      writeFileDurably(getPidFile(lab), `${formatProcessIdentity(identity)}\n`);
  } catch (error) {
    // Without a pid file, no later halab process could find this Vagrant process.
    if (identity !== null) await terminateByIdentity(identity);
    throw error;
  }
  const removeAbortListener = onAbort(options.signal, () => {
    if (child.pid !== undefined) sendSignal(-child.pid, 'SIGINT');
  });

  const { lines, readNewLines } = createLogReader(logFile, options.onLine);
  try {
    for (;;) {
      const outcome = await Promise.race([child, sleep(250).then(() => null)]);
      readNewLines();
      if (outcome === null) continue;
      if (child.pid === undefined) {
        throw new HalabError('Cannot start Vagrant.', {
          reason: outcome.originalMessage ?? '',
          next: halabCommand(lab.state.name, 'doctor --fix'),
          cause: outcome,
        });
      }
      logCommand(lab, {
        command: ['vagrant', ...args],
        started,
        seconds: (Date.now() - started.getTime()) / 1000,
        exitCode: outcome.exitCode ?? null,
      });
      return { exitCode: outcome.exitCode ?? null, lines };
    }
  } finally {
    removeAbortListener();
    rmSync(getPidFile(lab), { force: true });
  }
}

/**
 * Creates an incremental reader for Vagrant's log. Each `readNewLines` call parses the new lines
 * and passes them to `onLine`.
 */
function createLogReader(
  logFile: string,
  onLine: (line: VagrantLine) => void = () => {},
): { readonly lines: readonly VagrantLine[]; readNewLines(): void } {
  const lines: VagrantLine[] = [];
  let offset = 0;
  return {
    lines,
    readNewLines() {
      // If the log was deleted, there are no further lines.
      const text = tryReadText(logFile) ?? '';
      const end = text.lastIndexOf('\n') + 1;
      for (const raw of text.slice(offset, end).split('\n')) {
        const line = parseVagrantLine(raw);
        if (line === null) continue;
        lines.push(line);
        onLine(line);
      }
      offset = end;
    },
  };
}

/**
 * Creates the error for a failed Vagrant command, with Vagrant's last error message and the path of
 * its log.
 */
export function createVagrantError(
  lab: Lab,
  message: string,
  args: readonly string[],
  log: string,
  outcome: VagrantOutcome,
): HalabError {
  const logFile = join(labFiles.logs(lab), log);
  const errorLine =
    outcome.lines.find(({ type }) => type === 'error-exit') ??
    outcome.lines.findLast(({ type, data }) => type === 'ui' && data[0] === 'error');
  const lastError =
    errorLine?.data.slice(1).join(', ') ??
    (tryReadText(logFile) ?? '').trim().split('\n').slice(-6).join('\n');
  return new HalabError(message, {
    reason: `\`${formatShellCommand(['vagrant', ...args])}\` exited with code ${outcome.exitCode}: ${lastError.trim()}\nFull log: ${logFile}`,
    next: `Check the host with "${halabCommand(lab.state.name, 'doctor')}", then run the failed command again to resume.`,
  });
}
