import { emitKeypressEvents } from 'node:readline';

// The terminal's other screen, as a pager uses it. When it is closed, the screen that was there before is back as it was.
// Written by hand: log-update and the like repaint below what was written, and go wrong when the terminal is resized.

/** The sequences that are written (xterm's "Control Sequences"; tmux and the Linux console know them or leave them out). */
const sequences = {
  enter: '\u001b[?1049h\u001b[?25l\u001b[H\u001b[J',
  leave: '\u001b[?25h\u001b[?1049l',
  row: (row: number): string => `\u001b[${row};1H`,
  /** Clears what is left of the line before. */
  restOfRow: '\u001b[K',
  /** Clears the line in which the cursor is, and goes to its start. */
  clearLine: '\r\u001b[K',
} as const;

/** Signals that end halab at once, and that nobody else listens to. */
const deadly = ['SIGHUP', 'SIGQUIT'] as const;

/** With fewer rows than this there is nothing to be shown in. */
const fewestRows = 8;

/** Whether there is a terminal that a full screen can be shown on, and keys come from. */
export const canFill = (): boolean =>
  process.stdin.isTTY === true &&
  process.stdout.isTTY === true &&
  (process.stdout.rows ?? 0) >= fewestRows;

interface Key {
  readonly name?: string;
  readonly ctrl?: boolean;
}

/** Who shows something on a full screen. */
export interface Showing {
  /** A key was pressed: its name as Node's readline has it, or its character. Not those that end or stop a program. */
  onKey(key: string): void;
  /** The screen is empty, or has another size: what it is to show must be shown anew. */
  onSize(): void;
  /** Nobody can press a key any more, or halab ends. */
  onEnd(): void;
}

/** The terminal while something fills it. Whatever ends halab but SIGKILL, it is given back. */
export class FullScreen {
  private readonly showing: Showing;
  private isOpen = false;
  /** Whether somebody else has the terminal, or what that has said still stands there. */
  private isLent = false;
  /** The lines as they were written last. */
  private shown: readonly string[] = [];

  constructor(showing: Showing) {
    this.showing = showing;
  }

  get rows(): number {
    return Math.max(process.stdout.rows ?? 24, 1);
  }

  get columns(): number {
    return Math.max(process.stdout.columns ?? 80, 20);
  }

  /** Whether it is shown: nobody else has the terminal. */
  get isInSight(): boolean {
    // After Ctrl-Z and fg a timer may come before the signal, while the screen is still the shell's.
    return this.isOpen && !this.isLent && process.stdin.isRaw;
  }

  open(): void {
    this.isOpen = true;
    process.stdin.on('keypress', this.onKey);
    process.stdin.once('end', this.onEnd);
    process.stdout.on('resize', this.onResize);
    process.once('exit', this.onEnd);
    // Node writes the error before it tells of the exit: it would go with this screen.
    process.once('uncaughtExceptionMonitor', this.onEnd);
    for (const signal of deadly) process.once(signal, this.onDeadly);
    process.on('SIGCONT', this.onContinued);
    this.takeTerminal();
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    process.stdin.off('keypress', this.onKey);
    process.stdin.off('end', this.onEnd);
    process.stdout.off('resize', this.onResize);
    process.off('exit', this.onEnd);
    process.off('uncaughtExceptionMonitor', this.onEnd);
    for (const signal of deadly) process.off(signal, this.onDeadly);
    process.off('SIGCONT', this.onContinued);
    if (this.isLent) process.stdin.setRawMode(false);
    else this.giveTerminalBack();
    process.stdin.pause();
  }

  /** Lets somebody else use the terminal. What that has said stands there until a key is pressed, with `last` below it. */
  async lend(use: () => Promise<void>, last: string): Promise<void> {
    this.isLent = true;
    this.giveTerminalBack();
    process.stdin.pause();
    await use();
    if (!this.isOpen) return;
    // First, or the key would be shown too.
    process.stdin.setRawMode(true);
    process.stdin.resume();
    process.stdout.write(`\n${last}`);
  }

  /** Shows these lines from the top, and writes only those that are others than before. None may be wider than the terminal. */
  show(lines: readonly string[]): void {
    if (!this.isInSight) return;
    const before = this.shown;
    this.shown = Array.from({ length: this.rows }, (_, row) => lines[row] ?? '');
    const changes = this.shown.map((line, row) =>
      line === before[row] ? '' : `${sequences.row(row + 1)}${line}${sequences.restOfRow}`,
    );
    if (changes.some((change) => change !== '')) process.stdout.write(changes.join(''));
  }

  private readonly onEnd = (): void => {
    this.close();
    this.showing.onEnd();
  };

  private readonly onDeadly = (signal: NodeJS.Signals): void => {
    this.onEnd();
    // As it would have ended without this.
    process.kill(process.pid, signal);
  };

  private readonly onContinued = (): void => {
    if (!this.isLent) this.takeTerminal();
  };

  private readonly onResize = (): void => {
    this.shown = [];
    this.showing.onSize();
  };

  private takeTerminal(): void {
    emitKeypressEvents(process.stdin);
    process.stdin.setRawMode(true);
    process.stdin.resume();
    process.stdout.write(sequences.enter);
    this.isLent = false;
    this.onResize();
  }

  private giveTerminalBack(): void {
    process.stdin.setRawMode(false);
    process.stdout.write(sequences.leave);
  }

  private readonly onKey = (text: string | undefined, key: Key | undefined): void => {
    // The keys of the terminal's own reach everybody in the foreground, as they do while nothing is shown.
    if (key?.ctrl === true) {
      if (key.name === 'z') this.giveTerminalBack();
      const reached = key.name === 'c' ? 'SIGINT' : key.name === 'z' ? 'SIGTSTP' : null;
      if (reached !== null) process.kill(0, reached);
      return;
    }
    if (this.isLent) {
      // Whoever gets the terminal next begins where the last line stood.
      process.stdout.write(sequences.clearLine);
      this.takeTerminal();
    } else this.showing.onKey(key?.name ?? text ?? '');
  };
}
