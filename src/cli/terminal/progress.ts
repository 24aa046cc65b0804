import type { Emit } from '../../util/events.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { formatDuration } from '../../util/time-format.ts';
import { StepList } from './step-list.ts';
import { detectStyle, type StreamInfo, type Style } from './style.ts';

/** The destination of progress output: stdout, stderr or a test's buffer. */
interface ProgressStream extends StreamInfo {
  write(text: string): unknown;
}

/** Displays the progress events of a long operation. */
export interface ProgressRenderer {
  readonly emit: Emit;
  /**
   * Ends the display on a complete line and reports any running steps as stopped. Later events are
   * ignored, so that they cannot overwrite a prompt.
   */
  finish(): void;
  /** Lets another view use the screen meanwhile. Null unless the mode is `live`. */
  readonly screen: SharedScreen | null;
}

/** The screen of a live progress display, which another view can borrow while work continues. */
export interface SharedScreen {
  readonly style: Style;
  /** Erases the progress lines and starts buffering finished lines. */
  pause(): void;
  /** Prints the buffered lines and resumes the progress display below them. */
  resume(): void;
  /** Summarizes the running steps on one line. Returns an empty string if there are none. */
  formatSummary(width: number): string;
}

export interface ProgressOptions {
  readonly stream: ProgressStream;
  /**
   * `live` repaints in place, `lines` prints a line per change, and `json` prints NDJSON events.
   * The default is `live` on a terminal and `lines` otherwise.
   */
  readonly mode?: 'live' | 'lines' | 'json';
  readonly style?: Style;
  /** Returns the time in milliseconds. Tests replace it with a fake clock. */
  readonly now?: () => number;
}

/**
 * Creates a renderer that displays the progress events of a long operation. By default, the
 * renderer updates its lines in place if the output is a terminal. For a pipe or file, it appends
 * new lines. The renderer never hides the cursor, so the terminal needs no cleanup if the process
 * is killed.
 */
export function createProgressRenderer(options: ProgressOptions): ProgressRenderer {
  const { stream } = options;
  const mode =
    options.mode ?? (stream.isTTY === true && process.env.TERM !== 'dumb' ? 'live' : 'lines');
  const stepList = new StepList(
    options.style ?? detectStyle(stream),
    options.now ?? (() => performance.now()),
  );
  if (mode === 'json') return createJsonRenderer(stream);
  return mode === 'live'
    ? createLiveRenderer(stream, stepList)
    : createLineRenderer(stream, stepList);
}

/** The interval between repaints of the live display, short enough to keep its clocks ticking. */
const REPAINT_INTERVAL_MS = 500;
/** Running steps beyond this number are only counted. */
const MAX_VISIBLE_STEPS = 8;

function createLiveRenderer(stream: ProgressStream, stepList: StepList): ProgressRenderer {
  let paintedLineCount = 0;
  let finished = false;
  const clear = (): string =>
    paintedLineCount === 0 ? '' : `\r\u001b[${paintedLineCount}A\u001b[J`;
  /** The lines that finished while another view has the screen, or null if none has it. */
  let buffered: string[] | null = null;
  const paint = (finishedLine: string | null): void => {
    if (buffered !== null) {
      if (finishedLine !== null) buffered.push(finishedLine);
      return;
    }
    const steps = [...stepList.steps.values()];
    const lines = steps.slice(0, MAX_VISIBLE_STEPS).map((step) => stepList.formatStep(step));
    if (steps.length > MAX_VISIBLE_STEPS)
      lines.push(`  and ${steps.length - MAX_VISIBLE_STEPS} more`);
    const text = [...(finishedLine === null ? [] : [finishedLine]), ...lines]
      .map((line) => `${line}\n`)
      .join('');
    stream.write(clear() + text);
    paintedLineCount = lines.length;
  };
  const timer = setInterval(() => stepList.steps.size > 0 && paint(null), REPAINT_INTERVAL_MS);
  timer.unref();
  const screen: SharedScreen = {
    style: stepList.style,
    pause() {
      stream.write(clear());
      paintedLineCount = 0;
      buffered ??= [];
    },
    resume() {
      const lines = buffered ?? [];
      buffered = null;
      paint(lines.length === 0 ? null : lines.join('\n'));
    },
    formatSummary: (width) => stepList.formatSummary(width),
  };
  return {
    screen,
    emit(event) {
      if (finished) return;
      const finishedLine = stepList.applyEvent(event);
      if (finishedLine !== null || event.type === 'step-started') paint(finishedLine);
    },
    finish() {
      if (finished) return;
      if (buffered !== null) screen.resume();
      finished = true;
      clearInterval(timer);
      stream.write(
        clear() +
          stepList
            .stopAll()
            .map((line) => `${line}\n`)
            .join(''),
      );
    },
  };
}

/** The minimum interval between two progress lines of the same step. */
const MIN_LINE_INTERVAL_MS = 5000;

function createLineRenderer(stream: ProgressStream, stepList: StepList): ProgressRenderer {
  const lastPrinted = new Map<string, { text: string; printedAtMs: number }>();
  let finished = false;
  const printLine = (line: string): void => {
    stream.write(`${line}\n`);
  };
  const { symbols } = stepList.style;
  return {
    screen: null,
    emit(event) {
      if (finished) return;
      const finishedLine = stepList.applyEvent(event);
      if (finishedLine !== null) printLine(finishedLine);
      if (event.type === 'step-started') {
        const estimate =
          event.estimateSeconds === undefined
            ? ''
            : ` (about ${formatDuration(event.estimateSeconds)})`;
        printLine(
          stepList.formatLine(
            symbols.bullet,
            `${stripControlChars(event.title)} ${symbols.ellipsis}${estimate}`,
          ),
        );
        lastPrinted.set(event.step, { text: '', printedAtMs: Number.NEGATIVE_INFINITY });
      }
      if (event.type === 'step-progress') {
        const step = stepList.steps.get(event.step);
        const last = lastPrinted.get(event.step);
        if (
          step === undefined ||
          last === undefined ||
          step.text === last.text ||
          stepList.now() - last.printedAtMs < MIN_LINE_INTERVAL_MS
        )
          return;
        lastPrinted.set(event.step, { text: step.text, printedAtMs: stepList.now() });
        printLine(stepList.formatLine(symbols.bullet, `${step.title}: ${step.text}`));
      }
    },
    finish() {
      if (finished) return;
      finished = true;
      for (const line of stepList.stopAll()) printLine(line);
    },
  };
}

function createJsonRenderer(stream: ProgressStream): ProgressRenderer {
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
