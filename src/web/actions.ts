import type { IncidentActions } from '../app/actions/incident-actions.ts';
import type { LabActions } from '../app/actions/lab-actions.ts';
import { renderReportPage } from '../app/exams/report-page.ts';
import { assertCourseLab } from '../app/lab/incident-lab.ts';
import { messages } from '../app/live/messages.ts';
import { COLD_START_ID } from '../course/model/cold-start.ts';
import type { Lesson, Task } from '../course/model/lesson.ts';
import {
  assertLessonFitsLab,
  assertLessonStarted,
  getLessonOrCurrent,
  pickDrill,
  pickLesson,
  pickTask,
} from '../course/progress/pick.ts';
import { getFlavour, markSolutionShown, postponeDueDrill } from '../course/progress/progress.ts';
import { markTaskShown } from '../course/progress/walk-through.ts';
import { ExitCode, HalabError, usageError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { halabCommand } from '../util/halab-command.ts';
import { throwIfAborted } from '../util/interruption.ts';
import { runStep } from '../util/step.ts';
import { adaptAdvice } from './advice.ts';
import type { ActionName, ActionResults, Actions, ActionView } from './protocol.ts';
import { requestSchemas } from './requests.ts';
import { applyActionEvent, buildTimelineView } from './views.ts';

/** Thrown when an action is requested while another one is running. */
export class ServerBusyError extends HalabError {}

interface ActionRunnerOptions {
  /** Returns the lab's actions. Called for each request, because the lab may have changed. */
  getActions(): Promise<LabActions>;
  /** Present in a lab for incidents. */
  readonly incidents?: IncidentActions | undefined;
  /** Called when an action starts or makes progress, and with null when it ends. */
  onProgress(action: ActionView | null): void;
  /** Delays an action that boots, saves or restores VMs until the host has capacity for it. */
  readonly waitForTurn?: ActionBody<void> | undefined;
}

interface RunningAction {
  readonly title: string;
  readonly stop: AbortController;
  readonly ended: Promise<unknown>;
}

/** The body of an action. It reports progress through `emit` and stops when `signal` aborts. */
export type ActionBody<T> = (emit: Emit, signal: AbortSignal) => Promise<T>;

/** Validates the page's requests and runs them through `LabActions`, one at a time. */
export class ActionRunner {
  private readonly options: ActionRunnerOptions;
  private running: RunningAction | null = null;

  constructor(options: ActionRunnerOptions) {
    this.options = options;
  }

  /**
   * Validates and runs an action that the page has requested, such as "check" or "reset". Returns
   * the body of the HTTP response.
   * @throws HalabError if the action fails, if the request is invalid (exit code 2), or if the user
   * stops the action (exit code 130).
   * @throws ServerBusyError if another action is running.
   */
  async run(name: ActionName, body: unknown): Promise<Actions[ActionName]['response']> {
    // `stop` must work while another action runs, and needs no lab.
    if (name === 'stop') return { stopped: await this.stop() };
    const parsed = requestSchemas[name].safeParse(body);
    if (!parsed.success)
      throw usageError(`The request for the action "${name}" is invalid.`, 'Reload the page.');
    const actions = await this.options.getActions();
    // A lesson's verdicts could reveal the cause of an incident, and a reset would repair it.
    if ('lesson' in parsed.data) assertCourseLab(actions.labName);
    // The cast is safe because the request was parsed with this action's schema.
    const handler = this.handlers[name] as (
      request: unknown,
      actions: LabActions,
    ) => Promise<Actions[ActionName]['response'] | undefined>;
    return (await handler(parsed.data, actions)) ?? {};
  }

  /** The title of the running action, or null if there is none. */
  get runningTitle(): string | null {
    return this.running?.title ?? null;
  }

  /**
   * Aborts the running action, as Ctrl-C would in a terminal, and waits for the action to end.
   * @returns False if no action was running.
   */
  async stop(): Promise<boolean> {
    if (this.running === null) return false;
    this.running.stop.abort();
    await this.waitForEnd();
    return true;
  }

  /** Waits until the running action, if any, has ended. */
  async waitForEnd(): Promise<void> {
    // The action's own request reports its result or error.
    await this.running?.ended.catch(() => {});
  }

  private readonly handlers: {
    readonly [Name in Exclude<ActionName, 'stop'>]: (
      request: Actions[Name]['request'],
      actions: LabActions,
    ) => Name extends keyof ActionResults ? Promise<ActionResults[Name]> : Promise<void>;
  } = {
    check: async (request, actions) => {
      const { lesson, task } = findTask(actions, request);
      assertLessonStarted(actions.labName, actions.course(), actions.readProgress(), lesson);
      return this.runExclusive('check', messages.actions.check(task.title), (emit, signal) =>
        runPollStep(emit, (reportProgress) =>
          actions.checkTask(lesson, task, reportProgress, signal, emit),
        ),
      );
    },
    hint: async (request, actions) => {
      const { lesson, task } = findTask(actions, request);
      actions.revealNextHint(lesson, task);
    },
    solution: async (request, actions) => {
      const { lesson, task } = findTask(actions, request);
      actions.updateProgress((progress) => markSolutionShown(progress, lesson.id, task.id));
      return { solution: task.solution[getFlavour(actions.readProgress())] };
    },
    flavour: async ({ flavour }, actions) => {
      actions.updateProgress((progress) => ({ ...progress, flavour }));
    },
    'walk-through': async ({ isOn }, actions) => {
      actions.updateProgress((progress) => ({ ...progress, isWalkThrough: isOn }));
    },
    'show-task': async (request, actions) => {
      const { lesson, task } = findTask(actions, request);
      actions.updateProgress((progress) => markTaskShown(progress, lesson, task));
    },
    'postpone-drill': async (request, actions) => {
      const lesson = findUnlockedLesson(actions, request.lesson);
      actions.updateProgress((progress) => postponeDueDrill(progress, lesson));
    },
    'challenge-start': async (request, actions) => {
      const lesson = findUnlockedLesson(actions, request.lesson);
      await this.runInTurn('challenge-start', messages.challenge.starting, (emit, signal) =>
        actions.startChallenge(lesson, emit, signal),
      );
    },
    'challenge-end': async (_, actions) => {
      await this.runInTurn('challenge-end', messages.challenge.ending, actions.endChallenge);
    },
    drill: async (request, actions) => {
      const lesson = findUnlockedLesson(actions, request.lesson);
      assertLessonStarted(actions.labName, actions.course(), actions.readProgress(), lesson);
      const drill = pickDrill(actions.labName, lesson, actions.readProgress(), request.drill);
      const result = await this.runExclusive(
        'drill',
        messages.actions.drill(drill.title),
        async (emit, signal) => {
          if (drill.id === COLD_START_ID) await this.options.waitForTurn?.(emit, signal);
          return actions.runDrill(lesson, drill, emit, signal);
        },
      );
      return { result, timeline: buildTimelineView(result) };
    },
    begin: async (request, actions) => {
      const lesson = findUnlockedLesson(actions, request.lesson);
      if (request.force === true && lesson.start !== null)
        throw usageError(
          `The prerequisite checks of "${lesson.title}" cannot be skipped. This lesson begins by changing the VMs, and those changes require the configuration from the earlier lessons.`,
          halabCommand(actions.labName, `reset ${lesson.id}`),
        );
      return this.runExclusive(
        'begin',
        messages.actions.begin(lesson.title),
        async (emit, signal) => {
          const unmetChecks = await runPollStep(emit, () =>
            actions.checkPrerequisites(lesson, signal, emit),
          );
          throwIfAborted(signal, createStoppedError);
          const started = unmetChecks.length === 0 || request.force === true;
          if (started) await actions.beginLesson(lesson, unmetChecks.length === 0, emit, signal);
          return { started, unmetChecks };
        },
      );
    },
    'plan-reset': async (request, actions) => {
      const { summary, laterLessons } = await actions.planReset(
        findLesson(actions, request.lesson),
      );
      return { summary, laterLessons: laterLessons.map(({ title }) => title) };
    },
    reset: async (request, actions) => {
      const lesson = findLesson(actions, request.lesson);
      await this.runExclusive('reset', messages.actions.reset(lesson.title), (emit, signal) =>
        actions.resetLesson(lesson, request.forget, emit, signal),
      );
    },
    'incident-start': async ({ ticket, level }) => {
      const incidents = this.getIncidents();
      await this.runExclusive('incident-start', messages.actions.startIncident, (emit, signal) =>
        incidents.start({ ...ticket, level }, emit, signal),
      );
    },
    'incident-hint': async () => {
      await this.getIncidents().revealHint();
    },
    'incident-check': async ({ mayDisturb }) => {
      const incidents = this.getIncidents();
      return this.runExclusive(
        'incident-check',
        messages.actions.checkRepair,
        async (emit, signal) => {
          if (mayDisturb) await this.options.waitForTurn?.(emit, signal);
          return incidents.check(mayDisturb, emit, signal);
        },
      );
    },
    'incident-give-up': async () => {
      const incidents = this.getIncidents();
      await this.runExclusive('incident-give-up', messages.actions.giveUp, () =>
        incidents.giveUp(),
      );
    },
    'exam-start': async (request) => {
      const { exams } = this.getIncidents();
      await this.runExclusive('exam-start', messages.actions.startExam, (emit, signal) =>
        exams.start(request, emit, signal),
      );
    },
    'exam-submit': async ({ part }) => {
      const { exams } = this.getIncidents();
      await this.runExclusive('exam-submit', messages.actions.submitExam, (emit, signal) =>
        exams.submit(part, emit, signal),
      );
    },
    'exam-give-up': async () => {
      const { exams } = this.getIncidents();
      await this.runExclusive('exam-give-up', messages.actions.giveUpExam, exams.giveUp);
    },
    'exam-answer': async (request) => ({
      markdown: await this.getIncidents().exams.readAnswer(request),
    }),
    'exam-inspect': async ({ part }) => {
      const { exams } = this.getIncidents();
      await this.runExclusive('exam-inspect', messages.actions.inspectExam, (emit, signal) =>
        exams.inspect(part, emit, signal),
      );
      return { part };
    },
    'exam-report': async () => {
      const exam = await this.getIncidents().exams.read();
      if (exam?.phase !== 'finished')
        throw usageError('There is no report until the exam is over.', 'Reload the page.');
      return { html: renderReportPage(adaptAdvice(exam.report)) };
    },
    inspect: async ({ isInspecting }, actions) => {
      await this.runInTurn('inspect', messages.coldStart.restoring(isInspecting), (emit) =>
        actions.setInspecting(isInspecting, emit),
      );
    },
    up: async (_, actions) => {
      await this.runInTurn('up', messages.actions.up, actions.bringUp);
    },
    down: async (_, actions) => {
      await this.runExclusive('down', messages.actions.down, actions.shutDown);
    },
  };

  private getIncidents(): IncidentActions {
    const { incidents } = this.options;
    if (incidents !== undefined) return incidents;
    throw usageError('This lab is used for a course, so it has no incidents.', 'Reload the page.');
  }

  private runInTurn<T>(name: ActionName, title: string, work: ActionBody<T>): Promise<T> {
    return this.runExclusive(name, title, async (emit, signal) => {
      await this.options.waitForTurn?.(emit, signal);
      return work(emit, signal);
    });
  }

  private async runExclusive<T>(name: ActionName, title: string, work: ActionBody<T>): Promise<T> {
    if (this.running !== null)
      throw new ServerBusyError('Another action is still running.', {
        next: 'Wait for that action to finish, or click Stop.',
      });
    const { onProgress } = this.options;
    let view: ActionView = {
      name,
      title,
      startedAt: new Date().toISOString(),
      steps: [],
      notes: [],
    };
    onProgress(view);
    const stop = new AbortController();
    const ended = work((event) => {
      view = applyActionEvent(view, event);
      onProgress(view);
    }, stop.signal);
    this.running = { title, stop, ended };
    try {
      const result = await ended;
      throwIfAborted(stop.signal, createStoppedError);
      return result;
    } finally {
      this.running = null;
      onProgress(null);
    }
  }
}

const createStoppedError = (): HalabError =>
  new HalabError('The action was stopped at your request.', { exitCode: ExitCode.interrupted });

const findLesson = (actions: LabActions, id: string): Lesson => {
  const lesson = getLessonOrCurrent(actions.labName, actions.course(), actions.readProgress(), id);
  assertLessonFitsLab(actions.course(), lesson);
  return lesson;
};

const findUnlockedLesson = (actions: LabActions, id: string): Lesson =>
  pickLesson(actions.labName, actions.course(), actions.readProgress(), id);

function findTask(
  actions: LabActions,
  request: { readonly lesson: string; readonly task: string },
): { readonly lesson: Lesson; readonly task: Task } {
  const lesson = findUnlockedLesson(actions, request.lesson);
  return { lesson, task: pickTask(actions.labName, lesson, actions.readProgress(), request.task) };
}

/**
 * Calls the function `poll`. While the function runs, the page shows the progress step "Checking
 * the machines".
 */
const runPollStep = <T>(
  emit: Emit,
  poll: (reportProgress: (text: string) => void) => Promise<T>,
): Promise<T> => runStep(emit, { step: 'poll', title: messages.actions.poll }, poll);
