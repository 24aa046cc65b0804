import { wrapAnsi } from 'fast-wrap-ansi';
import { onAbort } from '../../util/interruption.ts';
import { FullScreen } from './full-screen.ts';
import type { SharedScreen } from './progress.ts';
import { type Style, truncate } from './style.ts';

// A pager that shows text while an operation runs, with the progress on one line at the bottom.
// When it closes, the previous screen returns with the operation's complete output.

export interface PagerContent {
  /** Renders the text for the style's width. */
  render(style: Style): string;
  /** The message to show when the operation has finished. */
  readonly doneMessage: string;
  /** Completes the key hint "g: continue …", for example "to the first task". */
  readonly continueHint: string;
  /** Called whenever the last page is shown. */
  readonly onLastPage: () => void;
}

/** The rows below the page: a rule, the progress line and the key hints. */
const FOOTER_ROWS = 3;
/** The interval between updates of the progress line. */
const REPAINT_INTERVAL_MS = 500;

/**
 * Shows text in a pager while an operation runs, then waits until the user chooses to continue. The
 * pager closes immediately if the operation fails or is cancelled through the AbortSignal.
 * @returns The operation's result.
 * @throws Whatever the operation throws.
 */
export async function showPagerDuring<T>(
  screen: SharedScreen,
  content: PagerContent,
  signal: AbortSignal,
  operation: () => Promise<T>,
): Promise<T> {
  const pager = new Pager(screen, content);
  pager.open();
  const removeAbortListener = onAbort(signal, () => pager.close());
  try {
    const result = await operation();
    await pager.waitForContinue();
    return result;
  } finally {
    removeAbortListener();
    pager.close();
  }
}

/** The pager's commands by readline key name. */
const commandsByKey = new Map(
  Object.entries({
    space: 'next',
    return: 'next',
    enter: 'next',
    right: 'next',
    down: 'next',
    pagedown: 'next',
    n: 'next',
    backspace: 'previous',
    left: 'previous',
    up: 'previous',
    pageup: 'previous',
    b: 'previous',
    p: 'previous',
    g: 'continue',
  } as const),
);

class Pager {
  private readonly screen: SharedScreen;
  private readonly content: PagerContent;
  private readonly terminal: FullScreen;
  private isOpen = false;
  private isDone = false;
  private pages: readonly (readonly string[])[] = [];
  private page = 0;
  private timer: NodeJS.Timeout | null = null;
  private resolveContinue: () => void = () => {};

  constructor(screen: SharedScreen, content: PagerContent) {
    this.screen = screen;
    this.content = content;
    this.terminal = new FullScreen({
      onKey: (key) => this.onKey(key),
      onResize: () => this.onResize(),
      onEnd: () => this.close(),
    });
  }

  open(): void {
    this.screen.pause();
    this.isOpen = true;
    this.terminal.open();
    this.timer = setInterval(() => this.paint(), REPAINT_INTERVAL_MS);
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    if (this.timer !== null) clearInterval(this.timer);
    this.terminal.close();
    this.screen.resume();
    this.resolveContinue();
  }

  /** Waits until the user chooses to continue or the pager closes for another reason. */
  async waitForContinue(): Promise<void> {
    if (!this.isOpen) return;
    this.isDone = true;
    await new Promise<void>((resolve) => {
      this.resolveContinue = resolve;
      this.paint();
    });
  }

  private onResize(): void {
    const [oldPage, oldPageCount] = [this.page, this.pages.length];
    this.layOut();
    // Keep the user at about the same position in the text.
    this.page =
      oldPageCount === 0
        ? 0
        : Math.min(Math.floor((oldPage * this.pages.length) / oldPageCount), this.lastPage);
    this.paint();
  }

  private onKey(key: string): void {
    const command = commandsByKey.get(key);
    const isLast = this.page === this.lastPage;
    if (this.isDone && (command === 'continue' || (command === 'next' && isLast))) {
      this.close();
      return;
    }
    const targetPage = this.page + (command === 'next' ? 1 : command === 'previous' ? -1 : 0);
    if (targetPage === this.page || targetPage < 0 || targetPage > this.lastPage) return;
    this.page = targetPage;
    this.paint();
  }

  private get lastPage(): number {
    return Math.max(0, this.pages.length - 1);
  }

  /** Returns the number of terminal rows that are available for the page, excluding the footer. */
  private get rows(): number {
    return Math.max(this.terminal.rows - FOOTER_ROWS, 1);
  }

  /**
   * Returns the text style with its width set to fit the terminal, up to 80 columns. The terminal's
   * last column is left unused, because writing to it makes some terminals wrap the line.
   */
  private get style(): Style {
    return { ...this.screen.style, width: Math.min(this.terminal.columns - 1, 80) };
  }

  private layOut(): void {
    // Hard-wrap overlong lines, such as diagrams and commands, as the terminal would, so that the
    // page height accounts for them.
    const { style } = this;
    const lines = wrapAnsi(this.content.render(style), style.width, {
      hard: true,
      wordWrap: false,
      trim: false,
    });
    this.pages = paginate(lines.split('\n'), this.rows);
  }

  private paint(): void {
    const { style, rows } = this;
    const page = this.pages[this.page] ?? [];
    if (this.page === this.pages.length - 1) this.content.onLastPage();
    this.terminal.draw([
      ...Array.from({ length: rows }, (_, row) => page[row] ?? ''),
      style.symbols.line.repeat(style.width),
      this.renderProgress(),
      this.renderKeyHints(),
    ]);
  }

  private renderProgress(): string {
    const { style, content } = this;
    if (!this.isDone) return this.screen.formatSummary(style.width);
    return `${style.good(style.symbols.good)} ${style.bold(truncate(content.doneMessage, style.width - 3, style.symbols.ellipsis))}`;
  }

  private renderKeyHints(): string {
    const { style, content, page, lastPage } = this;
    const parts = [
      ...(this.isDone ? [`g: continue ${content.continueHint}`] : []),
      ...(page < lastPage ? ['Space: next page'] : []),
      ...(page > 0 ? ['b: back'] : []),
      `page ${page + 1} of ${lastPage + 1}`,
    ];
    return truncate(
      parts.join(` ${style.symbols.separator} `),
      style.width,
      style.symbols.ellipsis,
    );
  }
}

/**
 * Splits lines into pages of at most `height` lines. A page ends early at a paragraph break if the
 * page is then still more than two-thirds full.
 */
export function paginate(lines: readonly string[], height: number): string[][] {
  const pages: string[][] = [];
  for (let start = 0; start < lines.length;) {
    // Skip empty lines at the top of a page.
    if (lines[start] === '') {
      start += 1;
      continue;
    }
    const remaining = lines.length - start;
    const breakOffset = lines.lastIndexOf('', start + height) - start;
    const length =
      remaining <= height ? remaining : breakOffset > (2 * height) / 3 ? breakOffset : height;
    pages.push(lines.slice(start, start + length));
    start += length;
  }
  return pages;
}
