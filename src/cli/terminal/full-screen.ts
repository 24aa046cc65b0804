import { emitKeypressEvents } from 'node:readline';

// Manages the terminal's alternate screen, as a pager does. Closing it restores the previous
// screen. log-update and similar libraries are not used because they repaint below the existing
// output, which breaks when the terminal is resized.

/**
 * Escape sequences from xterm's "Control Sequences". tmux and the Linux console either support or
 * ignore them.
 */
const sequences = {
  enter: '\u001b[?1049h\u001b[?25l\u001b[H\u001b[J',
  leave: '\u001b[?25h\u001b[?1049l',
  row: (row: number): string => `\u001b[${row};1H`,
  /** Erases from the cursor to the end of the line. */
  eraseToEnd: '\u001b[K',
  /** Moves the cursor to the start of its line and erases the line. */
  clearLine: '\r\u001b[K',
} as const;

/** Signals that terminate halab immediately and that have no other handler. */
const FATAL_SIGNALS = ['SIGHUP', 'SIGQUIT'] as const;

/** A terminal with fewer rows is too small for a full-screen view. */
const MIN_ROWS = 8;

/** Returns true if stdin and stdout are a terminal that is tall enough for a full-screen view. */
export const canUseFullScreen = (): boolean =>
  process.stdin.isTTY === true &&
  process.stdout.isTTY === true &&
  (process.stdout.rows ?? 0) >= MIN_ROWS;

interface Key {
  readonly name?: string;
  readonly ctrl?: boolean;
}

/** The callbacks of a full-screen view. */
export interface FullScreenHandlers {
  /** Receives a key's readline name, or its character if it has no name. Ctrl keys are excluded. */
  onKey(key: string): void;
  /** Called when the screen was cleared or resized and must be repainted. */
  onResize(): void;
  /** Called when stdin has ended or the process is about to exit. */
  onEnd(): void;
}

/**
 * Takes over the terminal for a full-screen view. The terminal is restored however the process
 * ends, except by SIGKILL.
 */
export class FullScreen {
  private readonly handlers: FullScreenHandlers;
  private isOpen = false;
  /** True while a command uses the terminal or its output is still on the screen. */
  private isSuspended = false;
  /** The lines that are currently on the screen. */
  private currentLines: readonly string[] = [];

  constructor(handlers: FullScreenHandlers) {
    this.handlers = handlers;
  }

  get rows(): number {
    return Math.max(process.stdout.rows ?? 24, 1);
  }

  get columns(): number {
    return Math.max(process.stdout.columns ?? 80, 20);
  }

  /**
   * Returns true if the full-screen view is on the screen. It is false while the view is closed or
   * suspended, for example after Ctrl-Z.
   */
  get isVisible(): boolean {
    // After Ctrl-Z and `fg`, a timer can fire before SIGCONT while the shell's screen is visible.
    return this.isOpen && !this.isSuspended && process.stdin.isRaw;
  }

  open(): void {
    this.isOpen = true;
    process.stdin.on('keypress', this.onKey);
    process.stdin.once('end', this.onEnd);
    process.stdout.on('resize', this.onResize);
    process.once('exit', this.onEnd);
    // Node prints an uncaught error before the "exit" event. Leave the alternate screen first, or
    // the error would disappear with it.
    process.once('uncaughtExceptionMonitor', this.onEnd);
    for (const signal of FATAL_SIGNALS) process.once(signal, this.onFatalSignal);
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
    for (const signal of FATAL_SIGNALS) process.off(signal, this.onFatalSignal);
    process.off('SIGCONT', this.onContinued);
    if (this.isSuspended) process.stdin.setRawMode(false);
    else this.restoreTerminal();
    process.stdin.pause();
  }

  /**
   * Leaves the full-screen view temporarily and runs `action` on the normal screen. Then it prints
   * `prompt` below the action's output. The full-screen view returns when the user presses a key.
   */
  async suspend(action: () => Promise<void>, prompt: string): Promise<void> {
    this.isSuspended = true;
    this.restoreTerminal();
    process.stdin.pause();
    await action();
    if (!this.isOpen) return;
    // Switch to raw mode before prompting, so that the key is not echoed.
    process.stdin.setRawMode(true);
    process.stdin.resume();
    process.stdout.write(`\n${prompt}`);
  }

  /**
   * Draws `lines` on the terminal, starting at the top row. Only the lines that have changed since
   * the previous call are rewritten. No line may be wider than the terminal.
   */
  draw(lines: readonly string[]): void {
    if (!this.isVisible) return;
    const previous = this.currentLines;
    this.currentLines = Array.from({ length: this.rows }, (_, row) => lines[row] ?? '');
    const changes = this.currentLines.map((line, row) =>
      line === previous[row] ? '' : `${sequences.row(row + 1)}${line}${sequences.eraseToEnd}`,
    );
    if (changes.some((change) => change !== '')) process.stdout.write(changes.join(''));
  }

  private readonly onEnd = (): void => {
    this.close();
    this.handlers.onEnd();
  };

  private readonly onFatalSignal = (signal: NodeJS.Signals): void => {
    this.onEnd();
    // Re-raise the signal so that the process ends with the default action.
    process.kill(process.pid, signal);
  };

  private readonly onContinued = (): void => {
    if (!this.isSuspended) this.takeTerminal();
  };

  private readonly onResize = (): void => {
    this.currentLines = [];
    this.handlers.onResize();
  };

  private takeTerminal(): void {
    emitKeypressEvents(process.stdin);
    process.stdin.setRawMode(true);
    process.stdin.resume();
    process.stdout.write(sequences.enter);
    this.isSuspended = false;
    this.onResize();
  }

  private restoreTerminal(): void {
    process.stdin.setRawMode(false);
    process.stdout.write(sequences.leave);
  }

  private readonly onKey = (text: string | undefined, key: Key | undefined): void => {
    // Raw mode disables Ctrl-C and Ctrl-Z. Send their signals to the whole process group, as the
    // terminal driver would.
    if (key?.ctrl === true) {
      if (key.name === 'z') this.restoreTerminal();
      const signal = key.name === 'c' ? 'SIGINT' : key.name === 'z' ? 'SIGTSTP' : null;
      if (signal !== null) process.kill(0, signal);
      return;
    }
    if (this.isSuspended) {
      // Erase the prompt, so that the next output on the normal screen starts in its place.
      process.stdout.write(sequences.clearLine);
      this.takeTerminal();
    } else this.handlers.onKey(key?.name ?? text ?? '');
  };
}
