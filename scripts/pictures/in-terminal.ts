import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { columns, linesOf } from './terminal-svg.ts';

const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

export const textOf = (pieces) => pieces.map(({ text }) => text).join(' ');

/** Starts halab with those words in a terminal of its own. */
export function start(words) {
  const terminal = new xterm.Terminal({
    cols: columns,
    rows: 30,
    scrollback: 1000,
    allowProposedApi: true,
  });
  const program = spawn(process.execPath, [main, ...words], {
    cols: columns,
    rows: terminal.rows,
    env: { ...process.env, TERM: 'xterm-256color', LANG: 'C.UTF-8' },
  });
  let all = '';
  program.onData((data) => {
    all += data;
    terminal.write(data);
  });
  const ended = new Promise((resolve) => program.onExit(resolve));
  const screen = () => linesOf(terminal).map(textOf).join('\n');
  return {
    program,
    ended,
    printed: () => all,
    /** Waits until the terminal shows all of these at once. @returns its lines. */
    async shows(...patterns) {
      for (const end = Date.now() + 300_000; Date.now() < end; await sleep(100)) {
        const now = screen();
        if (patterns.every((pattern) => pattern.test(now))) return linesOf(terminal);
      }
      throw new Error(`halab ${words.join(' ')} has not shown ${patterns.join(' ')}:\n${screen()}`);
    },
  };
}
