import { clock } from '../../util/clock.ts';
import type { WorkEvent } from '../../util/events.ts';
import { cut, plain, type Style, wrap } from './style.ts';

export interface StepUnderWay {
  readonly title: string;
  readonly estimate: number | null;
  readonly started: number;
  text: string;
  fraction: number | null;
}

/** The steps under way, and how each is put into words. */
export class Board {
  readonly style: Style;
  readonly now: () => number;
  readonly steps = new Map<string, StepUnderWay>();

  constructor(style: Style, now: () => number) {
    this.style = style;
    this.now = now;
  }

  /** Takes an event in; returns the line that is now final, or null when none is. */
  take(event: WorkEvent): string | null {
    const { signs } = this.style;
    switch (event.type) {
      case 'step-started':
        this.steps.set(event.step, {
          title: plain(event.title),
          estimate: event.estimateSeconds ?? null,
          started: this.now(),
          text: '',
          fraction: null,
        });
        return null;
      case 'step-progress': {
        const step = this.steps.get(event.step);
        if (step !== undefined) {
          step.text = plain(event.text).replaceAll('\n', ' ').trim();
          step.fraction = event.fraction ?? null;
        }
        return null;
      }
      case 'step-done': {
        const title = this.remove(event.step);
        const text = event.text === undefined ? '' : `: ${plain(event.text)}`;
        return this.line(this.style.good(signs.good), `${title}${text} (${clock(event.seconds)})`);
      }
      case 'step-failed':
        return this.line(
          this.style.bad(signs.bad),
          `${this.remove(event.step)}: ${plain(event.text).trim() || 'failed'}`,
        );
      case 'note':
        return this.line(this.style.accent(signs.bullet), plain(event.text));
      // What these say is told by who looked, judged and measured.
      case 'observed':
      case 'judged':
      case 'sampled':
        return null;
    }
  }

  /** "Making node2: waiting for ssh · 0:34 of about 1:20", on one line; `others`: steps under way that it does not name. */
  describe(step: StepUnderWay, { width = this.style.width, others = 0 } = {}): string {
    const { style } = this;
    const elapsed = elapsedInWords((this.now() - step.started) / 1000, step.estimate);
    const share =
      step.fraction === null ? '' : ` ${style.signs.between} ${Math.floor(step.fraction * 100)} %`;
    const more = others === 0 ? '' : ` and ${others} more`;
    const times = `${more}${share} ${style.signs.between} ${elapsed}`;
    const what = step.text === '' ? step.title : `${step.title}: ${step.text}`;
    // The last column stays free: some terminals break the line when it is written to.
    return `${style.accent(style.signs.started)} ${cut(what, width - 3 - times.length, style.signs.ellipsis)}${times}`;
  }

  /** All that is under way, on one line; "" when nothing is. */
  inOneLine(width: number): string {
    const [first, ...others] = this.steps.values();
    return first === undefined ? '' : this.describe(first, { width, others: others.length });
  }

  line(sign: string, text: string): string {
    return wrap(text, this.style.width, `${sign} `, '  ');
  }

  /** The steps still under way, as lines that say so. Forgets them. */
  stopped(): string[] {
    const lines = [...this.steps.values()].map((step) =>
      this.line(
        this.style.warning(this.style.signs.warning),
        `${step.title}: stopped after ${clock((this.now() - step.started) / 1000)}`,
      ),
    );
    this.steps.clear();
    return lines;
  }

  private remove(name: string): string {
    const title = this.steps.get(name)?.title ?? name;
    this.steps.delete(name);
    return title;
  }
}

/** How long a step has taken, beside what it takes as a rule; both in seconds. */
function elapsedInWords(seconds: number, estimate: number | null): string {
  if (estimate === null) return clock(seconds);
  return seconds <= estimate
    ? `${clock(seconds)} of about ${clock(estimate)}`
    : `${clock(seconds)}, longer than the usual ${clock(estimate)}`;
}
