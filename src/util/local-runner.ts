import { StringDecoder } from 'node:string_decoder';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { englishLocaleEnv } from './locale.ts';
import { formatShellCommand } from './quote.ts';
import type { CommandResult, Runner } from './run.ts';
import { scaleTimeout } from './timeouts.ts';

/** Time for a terminal's signal to reach every process in the foreground process group. */
const SIGNAL_DELIVERY_MS = 20;

/** A streamed command has no timeout, and a guest may control its output. */
const MAX_LINE_CHARS = 64 * 1024;
const MAX_STREAMED_STDERR_CHARS = 1024 * 1024;

/** execa accepts only a timeout that is a 32-bit integer. */
const toTimerMs = (durationMs: number): number => Math.min(Math.ceil(durationMs), 2 ** 31 - 1);

/**
 * Runs a command on the host in an English locale, so that its output can be parsed. A non-zero
 * exit code, a timeout and a missing executable are reported in the result, not thrown.
 */
export const runLocally: Runner = async (command, options = {}) => {
  const [program, ...args] = command;
  if (program === undefined) throw new Error('The command is empty.');
  const started = performance.now();
  const { onLine, terminal = false, timeoutMs } = options;
  const subprocess = execa(program, args, {
    reject: false,
    ...(onLine === undefined
      ? {}
      : { stdout: forwardLines(onLine), maxBuffer: MAX_STREAMED_STDERR_CHARS }),
    stdin: options.input === undefined ? 'ignore' : 'pipe',
    ...(terminal ? ({ stdin: 'inherit', stdout: 'inherit', stderr: 'inherit' } as const) : {}),
    ...(options.input === undefined ? {} : { input: options.input }),
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    env: { ...(terminal ? {} : englishLocaleEnv), ...options.env },
    ...(timeoutMs === undefined ? {} : { timeout: toTimerMs(scaleTimeout(timeoutMs)) }),
    ...(options.signal === undefined ? {} : { cancelSignal: options.signal }),
    forceKillAfterDelay: 2000,
  });
  // execa also waits for the pipes to close, but another process may hold them open. ssh passes them
  // to its ControlMaster, which keeps them for as long as the remote command runs.
  const child = subprocess.nodeChildProcess;
  child.once('exit', () => {
    if (child.killed) for (const stream of child.stdio) stream?.destroy();
  });
  const result = await subprocess;
  // Ctrl-C also reaches halab. Let halab handle it before the caller treats this as a failure.
  if (result.signal !== undefined) await sleep(SIGNAL_DELIVERY_MS);
  const couldNotStart = result.exitCode === undefined && result.code === 'ENOENT';
  return {
    command,
    exitCode: result.exitCode ?? null,
    stdout: result.stdout ?? '',
    stderr: couldNotStart ? `${program}: command not found` : (result.stderr ?? ''),
    timedOut: result.timedOut,
    ...(couldNotStart ? { notFound: true as const } : {}),
    durationMs: performance.now() - started,
  };
};

/**
 * Creates a transform for execa's `stdout` option that passes each output line to `onLine`. The
 * transform yields nothing, so execa does not keep the output in memory. It splits the lines
 * itself, because execa would collect a line of any length.
 */
function forwardLines(onLine: (line: string) => void) {
  const decoder = new StringDecoder();
  let partialLine = '';
  return {
    binary: true,
    *transform(chunk: unknown): Generator<never> {
      const text = partialLine + decoder.write(chunk as Uint8Array);
      const lines = text.split(/\r?\n/).map((line) => line.slice(0, MAX_LINE_CHARS));
      partialLine = lines.pop() ?? '';
      for (const line of lines) onLine(line);
    },
    // biome-ignore lint/correctness/useYield: execa would buffer anything that is yielded.
    *final(): Generator<never> {
      if (partialLine !== '') onLine(partialLine);
    },
  };
}

/**
 * Describes a failed command for an error message. The text gives the command line and the exit
 * code, or says that the command timed out. The last 8 lines of standard error follow. If standard
 * error is empty, standard output is used instead.
 */
export function describeFailure(result: CommandResult): string {
  const command = `\`${formatShellCommand(result.command)}\``;
  const outcome = result.timedOut
    ? `${command} timed out after ${Math.round(result.durationMs / 1000)} s`
    : result.exitCode === null
      ? `${command} could not start or was killed by a signal`
      : `${command} exited with code ${result.exitCode}`;
  const output = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-8).join('\n');
  return `${outcome}${output === '' ? '.' : `:\n${output}`}`;
}
