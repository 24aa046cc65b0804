import * as z from 'zod/mini';
import { text } from '../app/live/text.ts';
import type { GuideActions } from '../cli/terminal/guide-actions.ts';
import { typeable } from '../cli/terminal/which-lab.ts';
import { flavours } from '../course/flavours.ts';
import type { Lesson, Task } from '../course/lesson.ts';
import {
  assertBegun,
  assertFits,
  namedLesson,
  pickDrill,
  pickLesson,
  pickTask,
} from '../course/pick.ts';
import { ExitCode, HalabError, usageError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { assertGoesOn } from '../util/interruption.ts';
import { inStep } from '../util/step.ts';
import type { Deed, Deeds, WorkView } from './protocol.ts';
import { afterWork, timelineOf } from './views.ts';

/** The desk does one thing at a time, and is at another. */
export class DeskBusy extends HalabError {}

const ofLesson = z.object({ lesson: z.string() });
const ofTask = z.object({ lesson: z.string(), task: z.string() });

/** What must be said with each deed. */
const asked = {
  check: ofTask,
  hint: ofTask,
  solution: z.object({ lesson: z.string(), task: z.string(), flavour: z.enum(flavours) }),
  drill: z.object({ lesson: z.string(), drill: z.string() }),
  begin: z.object({ lesson: z.string(), anyway: z.optional(z.boolean()) }),
  plan: ofLesson,
  reset: z.object({ lesson: z.string(), forget: z.boolean() }),
  up: z.object({}),
  down: z.object({}),
  stop: z.object({}),
} satisfies Record<Deed, z.ZodMiniType>;

export const isDeed = (name: string): name is Deed => Object.hasOwn(asked, name);

interface DoerOptions {
  /** What the terminal's guide does to the lab, too; asked for anew each time, since others may have changed the lab meanwhile. */
  actions(): Promise<GuideActions>;
  /** Told whenever what is being done is another thing, or has got on; null: nothing is. */
  onWork(work: WorkView | null): void;
}

interface Running {
  readonly what: string;
  readonly stop: AbortController;
  readonly ended: Promise<unknown>;
}

/** How work tells of itself, and is told to end. */
type Work<T> = (emit: Emit, signal: AbortSignal) => Promise<T>;

/** Does what the page asks for, by the functions that the terminal's guide does it by. */
export class Doer {
  private readonly options: DoerOptions;
  private running: Running | null = null;

  constructor(options: DoerOptions) {
    this.options = options;
  }

  /**
   * @throws HalabError when it is asked for wrongly (exit 2), cannot be done, or was stopped (exit 130); DeskBusy while the desk is at
   * something else.
   */
  async do(deed: Deed, told: unknown): Promise<Deeds[Deed]['answers']> {
    // It waits for nothing.
    if (deed === 'stop') return { stopped: await this.stop() };
    const read = asked[deed].safeParse(told);
    if (!read.success)
      throw usageError(`The page asked wrongly for "${deed}".`, 'Load the page again.');
    // Each deed takes what its own schema has read.
    const act = this.deeds[deed] as (
      asks: unknown,
      actions: GuideActions,
    ) => Promise<Deeds[Deed]['answers']>;
    return act(read.data, await this.options.actions());
  }

  /** What is being done, in a few words; null: nothing. */
  get atWork(): string | null {
    return this.running?.what ?? null;
  }

  /** Ends what is being done as Ctrl-C does, and waits for its end. @returns whether there was anything. */
  async stop(): Promise<boolean> {
    if (this.running === null) return false;
    this.running.stop.abort();
    // How it has ended is told to who asked for it.
    await this.running.ended.catch(() => {});
    return true;
  }

  private readonly deeds: {
    readonly [Name in Exclude<Deed, 'stop'>]: (
      asks: Deeds[Name]['asks'],
      actions: GuideActions,
    ) => Promise<Deeds[Name]['answers']>;
  } = {
    check: async (asks, actions) => {
      const { lesson, task } = taskOf(actions, asks);
      assertBegun(actions.course(), actions.progress(), lesson);
      return this.during('check', text.doing.check(task.title), (emit, signal) =>
        looking(emit, (say) => actions.check(lesson, task, say, signal, emit)),
      );
    },
    hint: async (asks, actions) => {
      const { lesson, task } = taskOf(actions, asks);
      const missing = await this.missing(task, actions);
      const index = actions.nextHint(lesson, task);
      const hint = typeable(task.hints[index] ?? '');
      return { hint, number: index + 1, of: task.hints.length, ...missing };
    },
    solution: async (asks, actions) => ({
      solution: taskOf(actions, asks).task.solution[asks.flavour],
    }),
    drill: async (asks, actions) => {
      const lesson = openLesson(actions, asks.lesson);
      assertBegun(actions.course(), actions.progress(), lesson);
      const drill = pickDrill(lesson, actions.progress(), asks.drill);
      const result = await this.during('drill', text.doing.drill(drill.title), (emit, signal) =>
        actions.drill(lesson, drill, emit, signal),
      );
      return { result, timeline: timelineOf(result) };
    },
    begin: async (asks, actions) => {
      const lesson = openLesson(actions, asks.lesson);
      if (asks.anyway === true && lesson.start !== null)
        throw usageError(
          `"${lesson.title}" begins with a change of the machines, which needs what it builds on.`,
          `halab reset ${lesson.id}`,
        );
      return this.during('begin', text.doing.begin(lesson.title), async (emit, signal) => {
        const gone = await looking(emit, () => actions.enterLesson(lesson, signal, emit));
        assertGoesOn(signal, stopped);
        const begun = gone.length === 0 || asks.anyway === true;
        if (begun) await actions.beginLesson(lesson, gone.length === 0, emit);
        return { begun, gone };
      });
    },
    plan: async (asks, actions) => {
      const { sentence, later } = await actions.resetPlan(anyLesson(actions, asks.lesson));
      return { sentence, later: later.map(({ title }) => title) };
    },
    reset: async (asks, actions) => {
      const lesson = anyLesson(actions, asks.lesson);
      await this.during('reset', text.doing.reset(lesson.title), (emit, signal) =>
        actions.reset(lesson, asks.forget, emit, signal),
      );
      return { reset: true };
    },
    up: async (_, actions) => {
      await this.during('up', text.doing.up, (emit, signal) => actions.bringUp(emit, signal));
      return { up: true };
    },
    down: async (_, actions) => {
      await this.during('down', text.doing.down, (emit, signal) => actions.shutDown(emit, signal));
      return { down: true };
    },
  };

  /** What the task lacks first; nothing is said of it when the machines cannot be looked at now: the hint is there all the same. */
  private async missing(
    task: Task,
    actions: GuideActions,
  ): Promise<Pick<Deeds['hint']['answers'], 'missing'>> {
    try {
      const missing = await this.during('hint', text.doing.hint(task.title), (emit, signal) =>
        looking(emit, () => actions.missing(task, signal, emit)),
      );
      return { missing };
    } catch (error) {
      if (error instanceof HalabError) return {};
      throw error;
    }
  }

  private async during<T>(deed: Deed, what: string, work: Work<T>): Promise<T> {
    if (this.running !== null)
      throw new DeskBusy('The desk is at something else.', { next: 'Wait for it, or stop it.' });
    const { onWork } = this.options;
    let view: WorkView = { deed, what, since: new Date().toISOString(), steps: [], notes: [] };
    onWork(view);
    const stop = new AbortController();
    const ended = work((event) => {
      view = afterWork(view, event);
      onWork(view);
    }, stop.signal);
    this.running = { what, stop, ended };
    try {
      const result = await ended;
      assertGoesOn(stop.signal, stopped);
      return result;
    } finally {
      this.running = null;
      onWork(null);
    }
  }
}

const stopped = (): HalabError =>
  new HalabError('Stopped, as you asked.', { exitCode: ExitCode.interrupted });

const anyLesson = (actions: GuideActions, id: string): Lesson => {
  const lesson = namedLesson(actions.course(), actions.progress(), id);
  assertFits(actions.course(), lesson);
  return lesson;
};

const openLesson = (actions: GuideActions, id: string): Lesson =>
  pickLesson(actions.course(), actions.progress(), id);

function taskOf(
  actions: GuideActions,
  asks: { readonly lesson: string; readonly task: string },
): { readonly lesson: Lesson; readonly task: Task } {
  const lesson = openLesson(actions, asks.lesson);
  return { lesson, task: pickTask(lesson, actions.progress(), asks.task) };
}

/** Shows that the machines are looked at, and what is waited for. */
const looking = <T>(emit: Emit, look: (say: (text: string) => void) => Promise<T>): Promise<T> =>
  inStep(emit, { step: 'look', title: text.doing.look }, look);
