import { getPhaseSegments } from '../app/drills/timeline.ts';
import { drawOutage } from '../app/live/drill-timeline.ts';
import { messages } from '../app/live/messages.ts';
import { tabulateExplanation } from '../cluster/outage/phases.ts';
import { buildTermPattern, type GlossaryEntry } from '../course/load/glossary.ts';
import type { Course, Drill, Lesson, Task } from '../course/model/lesson.ts';
import { canStartChallenge } from '../course/progress/challenge.ts';
import { describeLessonWork, getSolvedBy } from '../course/progress/help.ts';
import { describePart, describePartEnd, listParts } from '../course/progress/parts.ts';
import {
  countHintsShown,
  findDueDrill,
  getCurrentLesson,
  getFlavour,
  getLessonProgress,
  getLessonStatus,
  isTaskDone,
  type Progress,
  wasSolutionShown,
} from '../course/progress/progress.ts';
import type { SavedTimeline } from '../course/progress/progress-schema.ts';
import { getText, usesTool } from '../course/progress/reached-texts.ts';
import { isWalkedThrough } from '../course/progress/walk-through.ts';
import { selectFlavour } from '../course/text/layers.ts';
import { selectSolutionSections } from '../course/text/solution-sections.ts';
import { ExitCode, explainFileSystemError, HalabError } from '../util/errors.ts';
import type { WorkEvent } from '../util/events.ts';
import type {
  ActionView,
  ChallengeView,
  CourseView,
  DrillView,
  ErrorView,
  LessonView,
  TaskView,
  TermView,
  TimelineView,
} from './protocol.ts';

// Pure functions that convert halab's state into the views that the page receives.

export const buildTermView = (entry: GlossaryEntry): TermView => ({
  term: entry.term,
  definition: entry.definition,
  pattern: buildTermPattern(entry).source,
  isAmbiguous: entry.ambiguous,
});

/** Builds the course overview: every lesson with its status, and the current lesson. */
export const buildCourseView = (course: Course, progress: Progress): CourseView => ({
  title: course.title,
  lessons: listParts(course).flatMap((part) =>
    part.lessons.map((lesson) => ({
      id: lesson.id,
      title: lesson.title,
      minutes: lesson.minutes,
      status: getLessonStatus(course, progress, lesson.id),
      part: part.title && describePart(part),
      work: describeLessonWork(progress, lesson),
    })),
  ),
  hasFlavours: course.lessons.some((lesson) => lesson.tasks.some((task) => usesTool(lesson, task))),
  isWalkThrough: progress.isWalkThrough === true,
  current: getCurrentLesson(course, progress)?.id ?? null,
});

/**
 * Builds the data that the page needs to display a lesson. The data includes only those solutions,
 * hints and debriefs that the learner has reached, and only the text for the learner's tool.
 */
export function buildLessonView(course: Course, lesson: Lesson, progress: Progress): LessonView {
  const { id, title, minutes, start, text, takeaways, manPages } = lesson;
  const flavour = getFlavour(progress);
  return {
    id,
    title,
    minutes,
    status: getLessonStatus(course, progress, id),
    flavour,
    intro: selectFlavour(text.intro, flavour),
    start: start?.description ?? null,
    tasks: lesson.tasks.map((task) => buildTaskView(lesson, task, progress)),
    drills: lesson.drills.map((drill) => buildDrillView(lesson, drill, progress)),
    dueDrill: findDueDrill(lesson, progress)?.id ?? null,
    challenge: buildChallengeView(course, lesson, progress),
    takeaways,
    summary: selectFlavour(text.summary, flavour),
    partEnd: describePartEnd(course, progress, lesson),
    manPages,
  };
}

function buildDrillView(lesson: Lesson, drill: Drill, progress: Progress): DrillView {
  const { id, title, follows, question } = drill;
  const passed = getLessonProgress(progress, lesson.id).drills;
  const last = Object.hasOwn(passed, id) ? passed[id] : null;
  const flavour = getFlavour(progress);
  return {
    id,
    title,
    text: selectFlavour(getText(lesson.text.drills, id), flavour),
    debrief: last ? selectFlavour(getText(lesson.text.drillDebriefs, id), flavour) : '',
    follows: follows ?? null,
    question: question ? { ...question, answer: last ? question.answer : '' } : null,
    passedAt: last?.passedAt ?? null,
    outageSeconds: drill.outage?.maxSeconds === null ? null : (last?.outageSeconds ?? null),
    timeline: buildTimelineView({ title, outage: last?.timeline ?? null }),
  };
}

function buildChallengeView(
  course: Course,
  lesson: Lesson,
  progress: Progress,
): ChallengeView | null {
  if (lesson.challenge === undefined || getLessonStatus(course, progress, lesson.id) !== 'done')
    return null;
  const task = buildTaskView(lesson, lesson.challenge, progress);
  if (progress.challenge?.lesson === lesson.id) return { ...task, phase: progress.challenge.phase };
  return {
    ...task,
    phase: canStartChallenge(course, progress, lesson) ? 'available' : 'unavailable',
  };
}

function buildTaskView(lesson: Lesson, task: Task, progress: Progress): TaskView {
  const shown = Math.min(countHintsShown(progress, lesson.id, task.id), task.hints.length);
  const wantsCommands = isWalkedThrough(progress, lesson, task);
  // The page receives all tasks at once, but only those that the learner opens count as shown.
  const showsCommands = wantsCommands && wasSolutionShown(progress, lesson.id, task.id);
  const done = isTaskDone(progress, lesson.id, task.id);
  const selectTool = (markdown: string): string => selectFlavour(markdown, getFlavour(progress));
  return {
    id: task.id,
    title: task.title,
    text: selectTool(selectSolutionSections(getText(lesson.text.tasks, task.id), showsCommands)),
    debrief: done ? selectTool(getText(lesson.text.taskDebriefs, task.id)) : '',
    hasPendingCommands: wantsCommands && !showsCommands,
    solvedBy: getSolvedBy(progress, lesson, task),
    done,
    hints: task.hints.slice(0, shown).map(selectTool),
    hintsLeft: task.hints.length - shown,
    needsFlavour: progress.flavour === undefined && usesTool(lesson, task),
  };
}

/**
 * Renders the service outage during a drill (a failure test) as a timeline with a caption. The
 * timeline is sized to fit the lesson pane in a browser window that is 1280 pixels wide. Returns
 * null if the drill did not measure an outage.
 */
export function buildTimelineView(drill: {
  readonly title: string;
  readonly outage: SavedTimeline | null;
}): TimelineView | null {
  const { title, outage } = drill;
  if (outage === null) return null;
  const { phases, phaseDuration, phaseSummary, lostSummary } = messages.timeline;
  const segments =
    outage.parts === null
      ? []
      : getPhaseSegments({ seconds: outage.longestSeconds, parts: outage.parts });
  const parts = segments.map(({ phase, seconds }) => phaseDuration(phases[phase], seconds));
  const lost = outage.intervals.reduce(
    (sum, interval) => sum + (interval.answered ? 0 : interval.samples),
    0,
  );
  const caption = [
    ...(parts.length === 0 ? [] : [phaseSummary(parts)]),
    lostSummary(outage.client, lost),
  ];
  const tables =
    outage.parts === null ? [] : tabulateExplanation({ ...outage, parts: outage.parts });
  return { svg: drawOutage(title, outage, 560), caption: caption.join(' '), tables };
}

/** Only the most recent notes of an action are sent to the page. */
const MAX_NOTES = 50;

/**
 * Applies one event to the progress display of a running action, such as a reset, and returns the
 * updated display data. An event that reports progress, such as a finished step or a note to the
 * user, changes the data. All other events are ignored.
 */
export function applyActionEvent(action: ActionView, event: WorkEvent): ActionView {
  const { steps, notes } = action;
  const updateStep = (name: string, part: Partial<ActionView['steps'][number]>): ActionView => {
    const index = steps.findLastIndex(({ step }) => step === name);
    const step = steps[index];
    return step === undefined
      ? action
      : { ...action, steps: steps.with(index, { ...step, ...part }) };
  };
  switch (event.type) {
    case 'plan':
      return { ...action, plan: event };
    case 'stage-started':
      return { ...action, stage: event };
    case 'step-started': {
      const step = { step: event.step, title: event.title, text: '' };
      return { ...action, steps: [...steps, { ...step, state: 'running' }] };
    }
    case 'step-progress':
      return updateStep(event.step, { text: event.text });
    case 'step-done':
      return updateStep(event.step, { text: event.text ?? '', state: 'done' });
    case 'step-failed':
      return updateStep(event.step, { text: event.text, state: 'failed' });
    case 'note':
      return { ...action, notes: [...notes, event.text].slice(-MAX_NOTES) };
    default:
      return action;
  }
}

/**
 * Converts a thrown value into an error that the page can display. Unexpected errors are reported
 * as bugs in halab.
 */
export function buildErrorView(thrown: unknown): ErrorView {
  const error = explainFileSystemError(thrown) ?? thrown;
  if (!(error instanceof HalabError))
    return {
      message: 'halab hit an internal error. This is a bug in halab.',
      reason: error instanceof Error ? error.message : String(error),
      next: 'halab has printed the details on the host. The data on your VMs is not affected.',
      exitCode: ExitCode.error,
    };
  const { message, reason, next, exitCode } = error;
  return {
    message,
    reason: reason === undefined || reason.trim() === '' ? null : reason.trimEnd(),
    next: next === undefined ? null : next,
    exitCode,
  };
}
