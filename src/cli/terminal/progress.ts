import { clock } from '../../util/clock.ts';
import type { Emit } from '../../util/events.ts';
import { Board } from './board.ts';
import { plain, type Screen, type Style, styleOf } from './style.ts';

/** Where progress is written: standard error or output, or what a test collects. */
interface ProgressStream extends Screen {
  write(text: string): unknown;
}

/** Shows what long work says of itself. */
export interface ProgressRenderer {
  readonly emit: Emit;
  /**
   * Ends the showing: the screen is left with whole lines, and the steps under way are written as
   * stopped. What is emitted later shows no more, so that it cannot run into a question.
   */
  finish(): void;
  /** How to show something else meanwhile; null where nothing is repainted in place. */
  readonly screen: SharedScreen | null;
}

/** A live view's screen, which can be lent to something else while the work goes on. */
export interface SharedScreen {
  readonly style: Style;
  /** Takes the live lines away, and keeps what becomes final. */
  hold(): void;
  /** Writes what became final meanwhile, and the live lines below it. */
  release(): void;
  /** What is under way, on one line; "" when nothing is. */
  inOneLine(width: number): string;
}

export interface ProgressOptions {
  readonly stream: ProgressStream;
  /** live: repainted in place; lines: one line for each change; json: one event a line. From the stream unless given. */
  readonly mode?: 'live' | 'lines' | 'json';
  readonly style?: Style;
  /** Milliseconds; for tests. */
  readonly now?: () => number;
}

/**
 * A renderer for the events of long work. The live one neither hides nor moves the cursor out of its
 * own lines, so there is nothing to restore when halab is stopped in the middle.
 */
export function showProgress(options: ProgressOptions): ProgressRenderer {
  const { stream } = options;
  const mode =
    options.mode ?? (stream.isTTY === true && process.env.TERM !== 'dumb' ? 'live' : 'lines');
  const board = new Board(
    options.style ?? styleOf(stream),
    options.now ?? (() => performance.now()),
  );
  if (mode === 'json') return jsonProgress(stream);
  return mode === 'live' ? liveProgress(stream, board) : lineProgress(stream, board);
}

/** How often a live view is painted anew at most, in milliseconds: clocks tick, and no more. */
const repaintEvery = 500;
/** More steps than this are counted, not shown. */
const mostSteps = 8;

function liveProgress(stream: ProgressStream, board: Board): ProgressRenderer {
  let painted = 0;
  let finished = false;
  const clear = (): string => (painted === 0 ? '' : `\r\u001b[${painted}A\u001b[J`);
  /** Lines that became final while the screen was lent; null: it is not. */
  let held: string[] | null = null;
  const paint = (final: string | null): void => {
    if (held !== null) {
      if (final !== null) held.push(final);
      return;
    }
    const steps = [...board.steps.values()];
    const lines = steps.slice(0, mostSteps).map((step) => board.describe(step));
    if (steps.length > mostSteps) lines.push(`  and ${steps.length - mostSteps} more`);
    const text = [...(final === null ? [] : [final]), ...lines].map((line) => `${line}\n`).join('');
    stream.write(clear() + text);
    painted = lines.length;
  };
  const timer = setInterval(() => board.steps.size > 0 && paint(null), repaintEvery);
  timer.unref();
  const screen: SharedScreen = {
    style: board.style,
    hold() {
      stream.write(clear());
      painted = 0;
      held ??= [];
    },
    release() {
      const lines = held ?? [];
      held = null;
      paint(lines.length === 0 ? null : lines.join('\n'));
    },
    inOneLine: (width) => board.inOneLine(width),
  };
  return {
    screen,
    emit(event) {
      if (finished) return;
      const final = board.take(event);
      if (final !== null || event.type === 'step-started') paint(final);
    },
    finish() {
      if (finished) return;
      if (held !== null) screen.release();
      finished = true;
      clearInterval(timer);
      stream.write(
        clear() +
          board
            .stopped()
            .map((line) => `${line}\n`)
            .join(''),
      );
    },
  };
}

/** Texts of one step are written this far apart at least, in milliseconds. */
const textEvery = 5000;

function lineProgress(stream: ProgressStream, board: Board): ProgressRenderer {
  const said = new Map<string, { text: string; at: number }>();
  let finished = false;
  const say = (line: string): void => {
    stream.write(`${line}\n`);
  };
  const { signs } = board.style;
  return {
    screen: null,
    emit(event) {
      if (finished) return;
      const final = board.take(event);
      if (final !== null) say(final);
      if (event.type === 'step-started') {
        const estimate =
          event.estimateSeconds === undefined ? '' : ` (about ${clock(event.estimateSeconds)})`;
        say(board.line(signs.bullet, `${plain(event.title)} ${signs.ellipsis}${estimate}`));
        said.set(event.step, { text: '', at: Number.NEGATIVE_INFINITY });
      }
      if (event.type === 'step-progress') {
        const step = board.steps.get(event.step);
        const last = said.get(event.step);
        if (
          step === undefined ||
          last === undefined ||
          step.text === last.text ||
          board.now() - last.at < textEvery
        )
          return;
        said.set(event.step, { text: step.text, at: board.now() });
        say(board.line(signs.bullet, `${step.title}: ${step.text}`));
      }
    },
    finish() {
      if (finished) return;
      finished = true;
      for (const line of board.stopped()) say(line);
    },
  };
}

function jsonProgress(stream: ProgressStream): ProgressRenderer {
  let finished = false;
  return {
    screen: null,
    emit(event) {
      if (!finished) stream.write(`${JSON.stringify(event)}\n`);
    },
    finish() {
      finished = true;
    },
  };
}
