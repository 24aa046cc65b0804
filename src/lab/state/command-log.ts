import { join } from 'node:path';
import { appendToLog } from '../../util/log-file.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { redact } from '../../util/redact.ts';
import type { Runner } from '../../util/run.ts';
import { type Lab, labFiles } from './lab.ts';

// The command log lists every command that halab ran for a lab. Read it first when troubleshooting.

/** The size at which the log is rotated. One previous file is kept. */
const MAX_LOG_BYTES = 4_000_000;

/** The number of characters that are logged of a command and of its input. */
const MAX_LOGGED_CHARS = 500;

export interface CommandLogEntry {
  readonly command: readonly string[];
  /** The command's standard input. For ssh, this is the script that runs on the machine. */
  readonly input?: string;
  readonly started: Date;
  readonly seconds: number;
  /** Null if the command was killed by a signal or could not be started. */
  readonly exitCode: number | null;
}

/**
 * Formats a log entry with a command's start time, exit code, duration, arguments and input.
 * Secrets are redacted.
 */
export function formatLogEntry({
  command,
  input,
  started,
  seconds,
  exitCode,
}: CommandLogEntry): string {
  const status = exitCode === null ? '-' : String(exitCode);
  // Redact before quoting: an argument may itself be a shell command, whose quotes are hard to
  // recognise afterwards.
  const args = command.map(redact);
  const header = `${started.toISOString()} ${status.padStart(3)} ${seconds.toFixed(2).padStart(6)} s  ${redactAndTruncate(formatShellCommand(args))}`;
  const lines = input === undefined ? [] : redactAndTruncate(stripComments(input)).split('\n');
  return `${[header, ...lines.map((line) => `    ${line}`)].join('\n')}\n`;
}

/**
 * Removes the comment lines from a shell script before the script is logged. The log keeps only the
 * beginning of each script. With the comments, the log would show the header comment instead of the
 * code.
 */
const stripComments = (script: string): string => script.replaceAll(/^[ \t]*#.*\n/gm, '').trim();

function redactAndTruncate(text: string): string {
  // Redact twice the kept length, so that a secret that crosses the cut is still recognised.
  const redacted = redact(text.slice(0, 2 * MAX_LOGGED_CHARS));
  return text.length <= MAX_LOGGED_CHARS
    ? redacted
    : `${redacted.slice(0, MAX_LOGGED_CHARS)} … (${text.length} characters)`;
}

/** Appends an entry to the lab's commands.log. */
export const logCommand = (lab: Lab, entry: CommandLogEntry): void =>
  appendToLog(join(labFiles.logs(lab), 'commands.log'), formatLogEntry(entry), MAX_LOG_BYTES);

/** Wraps a runner so that every command it runs is appended to the lab's commands.log. */
export const withCommandLog =
  (lab: Lab, run: Runner): Runner =>
  async (command, options = {}) => {
    const started = new Date();
    const result = await run(command, options);
    logCommand(lab, {
      command,
      ...(options.input === undefined ? {} : { input: options.input }),
      started,
      seconds: result.durationMs / 1000,
      exitCode: result.exitCode,
    });
    return result;
  };
