import { wrapAnsi } from 'fast-wrap-ansi';
import { onAbort } from '../../util/interruption.ts';
import { FullScreen } from './full-screen.ts';
import type { SharedScreen } from './progress.ts';
import { cut, type Style } from './style.ts';

// A text to read while work goes on: in pages, with the work's progress in one line that stays in sight. When it ends, the
// screen that was there before is back, with all that the work said.

export interface ReadingText {
  /** The text as it looks at that width. */
  render(style: Style): string;
  /** What is to be said when the work is done. */
  readonly ready: string;
  /** What going on leads to, behind "go on". */
  readonly onward: string;
}

/** Rows below the page: a rule, the progress, the keys. */
const rowsBelow = 3;
/** Milliseconds between two looks at the progress. */
const tick = 500;

/**
 * Does the work while a text can be read; once it is done, waits until the reader wants to go on. The reading ends at once
 * when the work fails and when the signal aborts.
 * @returns what the work returns. @throws what the work throws.
 */
export async function readWhile<T>(
  screen: SharedScreen,
  text: ReadingText,
  signal: AbortSignal,
  work: () => Promise<T>,
): Promise<T> {
  const reading = new Reading(screen, text);
  reading.open();
  const forget = onAbort(signal, () => reading.close());
  try {
    const result = await work();
    await reading.untilOnward();
    return result;
  } finally {
    forget();
    reading.close();
  }
}

/** Keys by what they do, as Node's readline names them. */
const keys: Readonly<Record<string, 'on' | 'back' | 'go'>> = {
  space: 'on',
  return: 'on',
  enter: 'on',
  right: 'on',
  down: 'on',
  pagedown: 'on',
  n: 'on',
  backspace: 'back',
  left: 'back',
  up: 'back',
  pageup: 'back',
  b: 'back',
  p: 'back',
  g: 'go',
};

class Reading {
  private readonly screen: SharedScreen;
  private readonly text: ReadingText;
  private readonly terminal: FullScreen;
  private isOpen = false;
  private isReady = false;
  private pages: readonly (readonly string[])[] = [];
  private page = 0;
  private timer: NodeJS.Timeout | null = null;
  private onward: () => void = () => {};

  constructor(screen: SharedScreen, text: ReadingText) {
    this.screen = screen;
    this.text = text;
    this.terminal = new FullScreen({
      onKey: (key) => this.onKey(key),
      onSize: () => this.onSize(),
      onEnd: () => this.close(),
    });
  }

  open(): void {
    this.screen.hold();
    this.isOpen = true;
    this.terminal.open();
    this.timer = setInterval(() => this.paint(), tick);
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    if (this.timer !== null) clearInterval(this.timer);
    this.terminal.close();
    this.screen.release();
    this.onward();
  }

  /** Waits until the reader wants to go on, or the reading has ended otherwise. */
  async untilOnward(): Promise<void> {
    if (!this.isOpen) return;
    this.isReady = true;
    await new Promise<void>((resolve) => {
      this.onward = resolve;
      this.paint();
    });
  }

  private onSize(): void {
    const [read, of] = [this.page, this.pages.length];
    this.layOut();
    // Where the reader was, as near as it can be told.
    this.page = of === 0 ? 0 : Math.min(Math.floor((read * this.pages.length) / of), this.last);
    this.paint();
  }

  private onKey(key: string): void {
    const what = keys[key];
    const isLast = this.page === this.last;
    if (this.isReady && (what === 'go' || (what === 'on' && isLast))) {
      this.close();
      return;
    }
    const to = this.page + (what === 'on' ? 1 : what === 'back' ? -1 : 0);
    if (to === this.page || to < 0 || to > this.last) return;
    this.page = to;
    this.paint();
  }

  private get last(): number {
    return Math.max(0, this.pages.length - 1);
  }

  /** Rows of the page. */
  private get rows(): number {
    return Math.max(this.terminal.rows - rowsBelow, 1);
  }

  /** The style at the terminal's width now; its last column stays free, since some terminals break the line there. */
  private get style(): Style {
    return { ...this.screen.style, width: Math.min(this.terminal.columns - 1, 80) };
  }

  private layOut(): void {
    // What is wider than the terminal (a drawing, a command) is broken as the terminal would break it, but is counted.
    const { style } = this;
    const lines = wrapAnsi(this.text.render(style), style.width, {
      hard: true,
      wordWrap: false,
      trim: false,
    });
    this.pages = inPages(lines.split('\n'), this.rows);
  }

  private paint(): void {
    const { style, rows } = this;
    const page = this.pages[this.page] ?? [];
    this.terminal.show([
      ...Array.from({ length: rows }, (_, row) => page[row] ?? ''),
      style.signs.line.repeat(style.width),
      this.progress(),
      this.help(),
    ]);
  }

  private progress(): string {
    const { style, text } = this;
    if (!this.isReady) return this.screen.inOneLine(style.width);
    return `${style.good(style.signs.good)} ${style.bold(cut(text.ready, style.width - 3, style.signs.ellipsis))}`;
  }

  private help(): string {
    const { style, text, page, last } = this;
    const parts = [
      ...(this.isReady ? [`g: go on ${text.onward}`] : []),
      ...(page < last ? ['Space: next page'] : []),
      ...(page > 0 ? ['b: page before'] : []),
      `page ${page + 1} of ${last + 1}`,
    ];
    return cut(parts.join(` ${style.signs.between} `), style.width, style.signs.ellipsis);
  }
}

/** Lines in pages of so many; a page ends between two paragraphs where that leaves less than a third of it free. */
export function inPages(lines: readonly string[], height: number): string[][] {
  const pages: string[][] = [];
  for (let at = 0; at < lines.length; ) {
    // No page begins with free lines.
    if (lines[at] === '') {
      at += 1;
      continue;
    }
    const rest = lines.length - at;
    const gap = lines.lastIndexOf('', at + height) - at;
    const length = rest <= height ? rest : gap > (2 * height) / 3 ? gap : height;
    pages.push(lines.slice(at, at + length));
    at += length;
  }
  return pages;
}
