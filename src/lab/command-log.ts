import { join } from 'node:path';
import { appendToLog } from '../util/log-file.ts';
import { formatShellCommand } from '../util/quote.ts';
import { redact } from '../util/redact.ts';
import type { Runner } from '../util/run.ts';
import { getLabFiles, type Lab } from './lab.ts';

// What halab did to a lab, command by command: the first thing to read when somebody asks what went on.

/** Bytes of the log; beyond them it is put aside, and the one that was put aside before goes. */
const mostBytes = 4_000_000;

/** Letters that are kept of a command, and of what was written to it. */
const mostLetters = 500;

export interface RanCommand {
  readonly command: readonly string[];
  /** What was written to its standard input: for ssh the script that runs on the machine. */
  readonly input?: string;
  readonly started: Date;
  readonly seconds: number;
  /** null: a signal ended it, or it could not be started. */
  readonly exitCode: number | null;
}

/** A command as lines of the log: when it began, its exit status, how long it took, and what it was, without secrets. */
export function commandLines({ command, input, started, seconds, exitCode }: RanCommand): string {
  const status = exitCode === null ? '-' : String(exitCode);
  // A word may be a line for a shell, whose own quotes are hard to tell once it is quoted.
  const words = command.map(redact);
  const first = `${started.toISOString()} ${status.padStart(3)} ${seconds.toFixed(2).padStart(6)} s  ${short(formatShellCommand(words))}`;
  const lines = input === undefined ? [] : short(input.trim()).split('\n');
  return `${[first, ...lines.map((line) => `    ${line}`)].join('\n')}\n`;
}

function short(text: string): string {
  // Twice as much is looked through, so that a secret at the edge is seen whole.
  const kept = redact(text.slice(0, 2 * mostLetters));
  return text.length <= mostLetters
    ? kept
    : `${kept.slice(0, mostLetters)} … (${text.length} letters)`;
}

/** Notes a command in the lab's log. */
export const noteCommand = (lab: Lab, ran: RanCommand): void =>
  appendToLog(join(getLabFiles.logs(lab), 'commands.log'), commandLines(ran), mostBytes);

/** The runner, which notes in the lab's log what it runs. */
export const logged =
  (lab: Lab, run: Runner): Runner =>
  async (command, options = {}) => {
    const started = new Date();
    const result = await run(command, options);
    noteCommand(lab, {
      command,
      ...(options.input === undefined ? {} : { input: options.input }),
      started,
      seconds: result.milliseconds / 1000,
      exitCode: result.exitCode,
    });
    return result;
  };
