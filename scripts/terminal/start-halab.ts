import { setTimeout as sleep } from 'node:timers/promises';
import { spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { mainScript } from '../../src/util/paths.ts';
import { columns, readLines, type Span } from './svg.ts';

export const joinSpans = (spans: readonly Span[]) => spans.map(({ text }) => text).join(' ');

export type HalabTerminal = ReturnType<typeof startHalab>;

/** Starts halab with the given arguments in a pseudo-terminal whose screen can be read. */
export function startHalab(args: readonly string[]) {
  const terminal = new xterm.Terminal({
    cols: columns,
    rows: 30,
    scrollback: 1000,
    allowProposedApi: true,
  });
  const program = spawn(process.execPath, [mainScript, ...args], {
    cols: columns,
    rows: terminal.rows,
    env: { ...process.env, TERM: 'xterm-256color', LANG: 'C.UTF-8' },
  });
  let output = '';
  program.onData((data) => {
    output += data;
    terminal.write(data);
  });
  const ended = new Promise<{ exitCode: number }>((resolve) => program.onExit(resolve));
  const readScreen = () => readLines(terminal).map(joinSpans).join('\n');
  return {
    program,
    ended,
    printed: () => output,
    /** Returns the lines that are on the screen, without the scrollback. */
    readVisibleLines: () => readLines(terminal).slice(terminal.buffer.active.baseY),
    /**
     * Waits up to five minutes until the screen matches all patterns at once, and returns its
     * lines.
     */
    async shows(...patterns: RegExp[]): Promise<Span[][]> {
      for (const end = Date.now() + 300_000; Date.now() < end; await sleep(100)) {
        const now = readScreen();
        if (patterns.every((pattern) => pattern.test(now))) return readLines(terminal);
      }
      throw new Error(
        `halab ${args.join(' ')} did not show ${patterns.join(' ')}:\n${readScreen()}`,
      );
    },
  };
}
