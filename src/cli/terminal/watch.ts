import type { LabNow } from '../../app/live/now.ts';
import { onAbort } from '../../util/interruption.ts';
import { FullScreen } from './full-screen.ts';
import { renderLabNow } from './lab-picture.ts';
import { cut, styleOf } from './style.ts';

/** Milliseconds between two paintings when nothing happens: clocks tick. */
const tick = 1000;
/** Milliseconds between a change and its showing: much may change at once. */
const soon = 50;

const anyKey = 'Any key: back to the lab ';

/** What a key does. */
type Answers = Readonly<Record<string, () => void>>;

/** Something that is asked before it is done. Every key that answers nothing means no. */
interface Question {
  readonly text: string;
  readonly answers: Answers;
}

/** A command that runs without the terminal. */
export interface Beside {
  readonly ended: Promise<{ readonly isFine: boolean; readonly said: string }>;
  /** Asks it to end in order, as Ctrl-C does. */
  stop(): void;
}

/** What the window shows, and how it runs a command of halab's: in the terminal, or while the lab stays in sight. */
interface WindowOptions {
  now(): LabNow;
  run(words: readonly string[]): Promise<void>;
  runBeside(words: readonly string[]): Beside;
}

/** Fills the terminal with a lab until the user leaves by q, or the signal aborts. */
export class LabWindow {
  private readonly options: WindowOptions;
  private readonly terminal: FullScreen;
  /** What stands still while the window is paused. */
  private held: LabNow | null = null;
  private asked: Question | null = null;
  /** The drill that was begun here, while it runs. */
  private drill: Beside | null = null;
  /** What one that did not pass has said, until it is shown. */
  private untold = '';
  private soon: NodeJS.Timeout | undefined;
  private leave: () => void = () => {};

  constructor(options: WindowOptions) {
    this.options = options;
    this.terminal = new FullScreen({
      onKey: (key) => this.onKey(key),
      onSize: () => this.paint(),
      onEnd: () => this.leave(),
    });
  }

  async show(signal: AbortSignal): Promise<void> {
    const left = new Promise<void>((resolve) => {
      this.leave = resolve;
    });
    const forget = onAbort(signal, () => this.leave());
    this.terminal.open();
    const timer = setInterval(() => this.paint(), tick);
    await left;
    clearInterval(timer);
    clearTimeout(this.soon);
    forget();
    this.terminal.close();
    if (this.drill !== null) {
      process.stdout.write('Stopping the drill in order: what it has broken is put back.\n');
      this.drill.stop();
      await this.drill.ended;
    }
    this.tell();
  }

  /** Shows soon what has changed. */
  paintSoon(): void {
    this.soon ??= setTimeout(() => this.paint(), soon);
  }

  private paint(): void {
    clearTimeout(this.soon);
    this.soon = undefined;
    const { terminal, held, asked } = this;
    if (this.untold !== '' && terminal.isInSight)
      void terminal.lend(async () => this.tell(), anyKey);
    // The last column stays free: some terminals break the line when it is written to.
    const style = { ...styleOf(process.stdout), width: terminal.columns - 1 };
    const rows = terminal.rows - 2;
    const picture = renderLabNow(held ?? this.options.now(), style, rows);
    const pause = held === null ? 'p: pause' : 'p: go on';
    const keys =
      this.drill === null
        ? ['c: check', 'h: hint', 'd: drill', 'l: log', pause, 'q: quit']
        : ['A drill runs', 'l: log', pause, 'q: stop it and quit'];
    const last = asked?.text ?? keys.join(` ${style.signs.between} `);
    terminal.show([
      ...Array.from({ length: rows }, (_, row) => picture[row] ?? ''),
      held === null ? '' : style.bold('Paused: this is how it was.'),
      cut(last, style.width, style.signs.ellipsis),
    ]);
  }

  private onKey(key: string): void {
    const answers = this.asked?.answers ?? this.keys;
    this.asked = null;
    answers[key]?.();
    this.paint();
  }

  private readonly keys: Answers = {
    c: () => this.lendTo(['check', '--now']),
    h: () => this.lendTo(['hint']),
    d: () => {
      if (this.drill !== null) return;
      const text = 'Break something now, as the next drill has it? y: yes';
      this.asked = { text, answers: { y: () => void this.runDrill() } };
    },
    l: () => {
      const names = this.options.now().machines.map(({ name }) => name);
      // From its end, in the machine's pager.
      const log = (name: string) => () =>
        this.lendTo(['shell', name, '--', 'sudo', 'journalctl', '--boot', '--pager-end']);
      this.asked = {
        text: `Whose log? ${names.map((name, at) => `${at + 1}: ${name}`).join(', ')}`,
        answers: Object.fromEntries(names.map((name, at) => [at + 1, log(name)])),
      };
    },
    p: () => {
      this.held = this.held === null ? this.options.now() : null;
    },
    q: () => this.leave(),
  };

  private lendTo(words: readonly string[]): void {
    void this.terminal.lend(() => this.options.run(words), anyKey);
  }

  /** A drill is there to be watched: the picture has its steps, and how it has ended. Why it did not pass takes more room. */
  private async runDrill(): Promise<void> {
    this.held = null;
    this.drill = this.options.runBeside(['drill']);
    const { isFine, said } = await this.drill.ended;
    this.drill = null;
    if (!isFine) this.untold = said;
    this.paint();
  }

  private tell(): void {
    process.stdout.write(this.untold);
    this.untold = '';
  }
}
