import { execa } from 'execa';
import { englishLocaleEnv } from '../../util/locale.ts';
import type { CommandResult } from '../../util/run.ts';

export interface StreamOptions {
  /** Added to the environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly onLine?: (line: string) => void;
  /**
   * Connects the command to the user's terminal, as sudo needs to prompt for a password. Its output
   * is not captured.
   */
  readonly terminal?: boolean;
  readonly signal?: AbortSignal;
}

/** Runs a command to completion and passes each line of its combined output to `onLine`. */
export type StreamRunner = (
  command: readonly string[],
  options?: StreamOptions,
) => Promise<CommandResult>;

/**
 * Runs a command on the host and streams its output. In the returned result, `stdout` is always
 * empty, and `stderr` holds the last 20 lines of the combined output (stdout and stderr).
 */
export const streamLocally: StreamRunner = async (command, options = {}) => {
  const [program, ...args] = command;
  if (program === undefined) throw new Error('The command is empty.');
  const started = performance.now();
  const common = {
    reject: false as const,
    // A command that talks to the user keeps the user's locale.
    env: { ...(options.terminal === true ? {} : englishLocaleEnv), ...options.env },
    ...(options.signal === undefined ? {} : { cancelSignal: options.signal }),
  };
  if (options.terminal === true) {
    const result = await execa(program, args, { ...common, stdio: 'inherit' });
    return {
      command,
      exitCode: result.exitCode ?? null,
      stdout: '',
      stderr: '',
      timedOut: false,
      durationMs: performance.now() - started,
    };
  }
  const child = execa(program, args, {
    ...common,
    stdin: 'ignore',
    all: true,
    buffer: { all: false },
  });
  const lines: string[] = [];
  for await (const line of child.iterable({ from: 'all' })) {
    lines.push(String(line));
    options.onLine?.(String(line));
  }
  const result = await child;
  const missing = result.exitCode === undefined && result.code === 'ENOENT';
  return {
    command,
    exitCode: result.exitCode ?? null,
    stdout: '',
    stderr: missing ? `${program}: command not found` : lines.slice(-20).join('\n'),
    timedOut: false,
    ...(missing ? { notFound: true as const } : {}),
    durationMs: performance.now() - started,
  };
};
