import { stripVTControlCharacters } from 'node:util';
import { type IPty, spawn } from '@lydell/node-pty';
import xterm, { type IBuffer } from '@xterm/headless';
import { TEST_TIMEOUT_MS } from '../../support/wait.ts';

export interface TerminalOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly columns?: number;
}

/** Inquirer ends each paint by moving the cursor to the column of the input (ECMA-48, 8.3.9). */
// biome-ignore lint/suspicious/noControlCharactersInRegex: control sequences start with ESC.
const promptEnd = /\u001b\[\d+G$/;

function readLines(buffer: IBuffer, columns: number): string[] {
  const lines = Array.from(
    { length: buffer.length },
    (_, row) => buffer.getLine(row)?.translateToString(true, 0, columns).trimEnd() ?? '',
  );
  while (lines.at(-1) === '') lines.pop();
  return lines;
}

/** Runs a Node program in a pseudo-terminal and emulates the screen that a user would see. */
export class TerminalProgram {
  readonly exit: Promise<number>;
  /** Everything that the program has written, including escape sequences. */
  raw = '';
  /** The number of the line on which each pause of paged text has appeared. */
  readonly pauseLines: number[] = [];
  private readonly pty: IPty;
  private readonly emulator: InstanceType<typeof xterm.Terminal>;
  private ended = false;
  /** The line of the last answered prompt. `waitForText` searches from there. */
  private lastAnswerLine = 0;

  constructor(file: string, { env = {}, columns = 80 }: TerminalOptions = {}) {
    this.emulator = new xterm.Terminal({
      cols: columns,
      rows: 24,
      scrollback: 5000,
      allowProposedApi: true,
    });
    const baseEnv = {
      PATH: process.env.PATH ?? '',
      HOME: process.env.HOME ?? '',
      TERM: 'xterm-256color',
      LANG: 'C.UTF-8',
    };
    this.pty = spawn(process.execPath, [file], {
      cols: columns,
      rows: 24,
      env: { ...baseEnv, ...env },
    });
    this.pty.onData((data) => {
      // xterm parses asynchronously. Appending in its callback keeps `raw` and the screen in step.
      this.emulator.write(data, () => {
        this.raw += data;
      });
    });
    this.exit = new Promise((resolve) => {
      this.pty.onExit(({ exitCode }) => {
        this.ended = true;
        // Wait until the emulator has processed the last output.
        this.emulator.write('', () => resolve(exitCode));
      });
    });
  }

  /** Returns the lines of the normal screen and its scrollback, without trailing empty lines. */
  lines(): string[] {
    const { normal } = this.emulator.buffer;
    return readLines(normal, this.emulator.cols);
  }

  /** Returns the text of the alternate screen, or an empty string if that screen is not active. */
  alternateScreen(): string {
    const { active, alternate } = this.emulator.buffer;
    return active === alternate ? readLines(alternate, this.emulator.cols).join('\n') : '';
  }

  /**
   * Waits until the alternate screen is painted down to its last row. A frame can arrive in parts.
   */
  waitForFrame(lastRow: RegExp): Promise<void> {
    return this.until(
      `a frame that ends with ${lastRow}`,
      () =>
        this.raw.endsWith('\u001b[K') &&
        lastRow.test(this.alternateScreen().split('\n').at(-1) ?? ''),
    );
  }

  resize(columns: number, rows: number): void {
    this.emulator.resize(columns, rows);
    this.pty.resize(columns, rows);
  }

  /** Returns the lines that the terminal had to wrap because they were too long. */
  wrappedLines(): string[] {
    const { normal } = this.emulator.buffer;
    return Array.from({ length: normal.length }, (_, row) => normal.getLine(row)).flatMap((line) =>
      line?.isWrapped === true ? [line.translateToString(true)] : [],
    );
  }

  screen(): string {
    return this.lines().join('\n');
  }

  /**
   * Waits until `condition` returns true.
   * @throws Error with the screen's contents on timeout, or if the program exits first.
   */
  async until(description: string, condition: () => boolean): Promise<void> {
    const deadline = Date.now() + TEST_TIMEOUT_MS;
    while (!condition()) {
      this.readOn();
      if (Date.now() > deadline || this.ended) {
        // Wait until the emulator has processed the last output.
        await new Promise((resolve) => this.emulator.write('', () => resolve(null)));
        if (condition()) return;
        throw new Error(
          `Did not see ${description}${this.ended ? ' before the program ended' : ''}. The screen:\n${this.screen()}`,
        );
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  /** Presses Enter once at each pause of paged text. */
  private readOn(): void {
    const lines = this.lines();
    if (
      !lines.at(-1)?.startsWith('? Press Enter for more') ||
      this.pauseLines.includes(lines.length)
    )
      return;
    this.pauseLines.push(lines.length);
    this.type('\r');
  }

  /** Waits until the text appears below the last answered prompt. */
  waitForText(text: string): Promise<void> {
    return this.until(`"${text}"`, () =>
      this.lines().slice(this.lastAnswerLine).join('\n').includes(text),
    );
  }

  /**
   * Waits until the prompt with that message is open at the end of the screen, with its whole menu.
   * A pseudo-terminal can deliver the lines of one write separately.
   */
  async waitForPrompt(message: string): Promise<void> {
    await this.until(`the prompt "${message}"`, () => {
      const lines = this.lines();
      const promptLine = lines.findLastIndex((line) => line.startsWith('? '));
      return (
        promptEnd.test(this.raw) &&
        (lines[promptLine] ?? '').startsWith(`? ${message}`) &&
        !lines.slice(promptLine).some((line) => /^[✓+] /.test(line))
      );
    });
  }

  /** Waits for a prompt, types the answer and waits until the program has accepted it. */
  async answer(message: string, key: string): Promise<void> {
    const findAnsweredLine = (): number =>
      this.lines().findLastIndex(
        (line) => /^[✓+] /.test(line) && line.slice(2).startsWith(message),
      );
    await this.waitForPrompt(message);
    const before = findAnsweredLine();
    this.type(`${key}\r`);
    await this.until(`the answer to "${message}"`, () => findAnsweredLine() > before);
    this.lastAnswerLine = findAnsweredLine();
  }

  type(text: string): void {
    this.pty.write(text);
  }

  kill(signal: string): void {
    this.pty.kill(signal);
  }

  /** Kills the program if it is still running. Between two inquirer prompts, only SIGKILL works. */
  end(): void {
    if (!this.ended) this.pty.kill('SIGKILL');
  }

  /** Returns everything that the program has written, without escape sequences. */
  written(): string {
    return stripVTControlCharacters(this.raw);
  }
}
