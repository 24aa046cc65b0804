import type { LabView } from '../../app/live/lab-view.ts';
import { onAbort } from '../../util/interruption.ts';
import { FullScreen } from './full-screen.ts';
import { renderLabView } from './lab-view.ts';
import { detectStyle, truncate } from './style.ts';

/** The interval between repaints without changes, which keeps the clocks ticking. */
const REPAINT_INTERVAL_MS = 1000;
/** The delay between a change and the repaint, which merges bursts of changes. */
const DEBOUNCE_MS = 50;

const ANY_KEY_PROMPT = 'Press any key to return to the lab view ';

/** The action for each key. */
type KeyBindings = Readonly<Record<string, () => void>>;

/** A prompt in the bottom line. Any key without a binding cancels it. */
interface Prompt {
  readonly text: string;
  readonly bindings: KeyBindings;
}

/** A halab command that runs in the background, with its output captured. */
export interface BackgroundCommand {
  readonly ended: Promise<{ readonly succeeded: boolean; readonly output: string }>;
  /** Asks the command to stop cleanly, as Ctrl-C does. */
  stop(): void;
}

/** Supplies the lab view and runs halab commands, either in the terminal or in the background. */
interface WatchScreenDeps {
  getView(): LabView;
  run(args: readonly string[]): Promise<void>;
  runInBackground(args: readonly string[]): BackgroundCommand;
}

/** The full-screen view of `halab watch`. It runs until the user presses q or the signal aborts. */
export class WatchScreen {
  private readonly deps: WatchScreenDeps;
  private readonly terminal: FullScreen;
  /** The frozen view while the display is paused, or null. */
  private pausedView: LabView | null = null;
  private prompt: Prompt | null = null;
  /** The drill that was started from this screen, while it runs. */
  private drill: BackgroundCommand | null = null;
  /** The output of a failed drill that has not been shown yet. */
  private pendingOutput = '';
  private debounceTimer: NodeJS.Timeout | undefined;
  private close: () => void = () => {};

  constructor(deps: WatchScreenDeps) {
    this.deps = deps;
    this.terminal = new FullScreen({
      onKey: (key) => this.onKey(key),
      onResize: () => this.paint(),
      onEnd: () => this.close(),
    });
  }

  async show(signal: AbortSignal): Promise<void> {
    const closed = new Promise<void>((resolve) => {
      this.close = resolve;
    });
    const removeAbortListener = onAbort(signal, () => this.close());
    this.terminal.open();
    const timer = setInterval(() => this.paint(), REPAINT_INTERVAL_MS);
    await closed;
    clearInterval(timer);
    clearTimeout(this.debounceTimer);
    removeAbortListener();
    this.terminal.close();
    if (this.drill !== null) {
      process.stdout.write('Stopping the drill and reverting its fault.\n');
      this.drill.stop();
      await this.drill.ended;
    }
    this.flushOutput();
  }

  /**
   * Schedules a repaint of the screen after a short delay. Several calls during that delay cause
   * only one repaint.
   */
  scheduleRepaint(): void {
    this.debounceTimer ??= setTimeout(() => this.paint(), DEBOUNCE_MS);
  }

  private paint(): void {
    clearTimeout(this.debounceTimer);
    this.debounceTimer = undefined;
    const { terminal, pausedView, prompt } = this;
    if (this.pendingOutput !== '' && terminal.isVisible)
      void terminal.suspend(async () => this.flushOutput(), ANY_KEY_PROMPT);
    // Leave the last column empty, because some terminals wrap as soon as it is written.
    const style = { ...detectStyle(process.stdout), width: terminal.columns - 1 };
    const rows = terminal.rows - 2;
    const lines = renderLabView(pausedView ?? this.deps.getView(), style, rows);
    const pause = pausedView === null ? 'p: pause' : 'p: resume';
    const lessonKeys = this.hasLessons() ? ['c: check', 'h: hint', 'd: drill'] : [];
    const keys =
      this.drill === null
        ? [...lessonKeys, 'l: log', pause, 'q: quit']
        : ['Drill running', 'l: log', pause, 'q: stop the drill and quit'];
    const footer = prompt?.text ?? keys.join(` ${style.symbols.separator} `);
    terminal.draw([
      ...Array.from({ length: rows }, (_, row) => lines[row] ?? ''),
      pausedView === null ? '' : style.bold('Paused. The display is not being updated.'),
      truncate(footer, style.width, style.symbols.ellipsis),
    ]);
  }

  private onKey(key: string): void {
    const bindings = this.prompt?.bindings ?? {
      ...(this.hasLessons() ? this.lessonKeys : {}),
      ...this.keys,
    };
    this.prompt = null;
    if (Object.hasOwn(bindings, key)) bindings[key]?.();
    this.paint();
  }

  private hasLessons(): boolean {
    return this.deps.getView().position !== null;
  }

  private readonly lessonKeys: KeyBindings = {
    c: () => this.runInForeground(['check', '--now']),
    h: () => this.runInForeground(['hint']),
    d: () => {
      if (this.drill !== null) return;
      const text = 'Run the next drill now? It injects a fault. Press y to confirm.';
      this.prompt = { text, bindings: { y: () => void this.runDrill() } };
    },
  };

  private readonly keys: KeyBindings = {
    l: () => {
      const names = this.deps.getView().machines.map(({ name }) => name);
      // Open the journal at its end, in the machine's own pager.
      const showLog = (name: string) => () =>
        this.runInForeground(['shell', name, '--', 'sudo', 'journalctl', '--boot', '--pager-end']);
      this.prompt = {
        text: `Show the log of which machine? ${names.map((name, index) => `${index + 1}: ${name}`).join(', ')}`,
        bindings: Object.fromEntries(names.map((name, index) => [index + 1, showLog(name)])),
      };
    },
    p: () => {
      this.pausedView = this.pausedView === null ? this.deps.getView() : null;
    },
    q: () => this.close(),
  };

  private runInForeground(args: readonly string[]): void {
    void this.terminal.suspend(() => this.deps.run(args), ANY_KEY_PROMPT);
  }

  /**
   * Runs the lesson's next drill in the background, while the full-screen view of `halab watch`
   * shows the progress and the result. The output of a failed drill is too long for that view.
   * halab therefore suspends the view to print that output.
   */
  private async runDrill(): Promise<void> {
    this.pausedView = null;
    this.drill = this.deps.runInBackground(['drill']);
    const { succeeded, output } = await this.drill.ended;
    this.drill = null;
    if (!succeeded) this.pendingOutput = output;
    this.paint();
  }

  private flushOutput(): void {
    process.stdout.write(this.pendingOutput);
    this.pendingOutput = '';
  }
}
