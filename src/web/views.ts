import { piecesOf } from '../app/drills/timeline.ts';
import { drawOutage, type SeenOutage } from '../app/live/drill-timeline.ts';
import { text as words } from '../app/live/text.ts';
import { typeable } from '../cli/terminal/which-lab.ts';
import { flavours } from '../course/flavours.ts';
import type { Course, Lesson, Task } from '../course/lesson.ts';
import { hasOneWay } from '../course/one-way.ts';
import {
  currentLesson,
  hintsShown,
  isTaskDone,
  lessonStatus,
  type Progress,
} from '../course/progress.ts';
import { ExitCode, fileSystemError, HalabError } from '../util/errors.ts';
import type { WorkEvent } from '../util/events.ts';
import type {
  CourseView,
  ErrorView,
  LessonView,
  TaskView,
  TimelineView,
  WorkView,
} from './protocol.ts';

// What the page is told, made of what halab knows. Pure. Commands in texts can be typed as they stand, whichever lab it is.

/** The course, and where the learner is in it. */
export const courseView = (course: Course, progress: Progress): CourseView => ({
  title: course.title,
  lessons: course.lessons.map(({ id, title, minutes }) => ({
    id,
    title,
    minutes,
    status: lessonStatus(course, progress, id),
  })),
  current: currentLesson(course, progress)?.id ?? null,
});

/** A lesson as far as the learner may see it: no solutions, and of the hints those that were shown. */
export function lessonView(course: Course, lesson: Lesson, progress: Progress): LessonView {
  const { id, title, minutes, start, text, knows, pages } = lesson;
  const passed = Object.hasOwn(progress.lessons, id) ? progress.lessons[id]?.drills : undefined;
  return {
    id,
    title,
    minutes,
    status: lessonStatus(course, progress, id),
    intro: typeable(text.intro),
    start: start?.what ?? null,
    tasks: lesson.tasks.map((task) => taskView(lesson, task, progress)),
    drills: lesson.drills.map((drill) => {
      const last =
        passed !== undefined && Object.hasOwn(passed, drill.id) ? passed[drill.id] : null;
      return {
        id: drill.id,
        title: drill.title,
        text: typeable(text.drills[drill.id] ?? ''),
        passedAt: last?.passedAt ?? null,
        outageSeconds: last?.outageSeconds ?? null,
        timeline: timelineOf({
          title: drill.title,
          outage: last?.timeline ? { ...last.timeline, seconds: last.outageSeconds ?? 0 } : null,
        }),
      };
    }),
    knows: knows.map(typeable),
    pages,
  };
}

function taskView(lesson: Lesson, task: Task, progress: Progress): TaskView {
  const shown = Math.min(hintsShown(progress, lesson.id, task.id), task.hints.length);
  return {
    id: task.id,
    title: task.title,
    text: typeable(lesson.text.tasks[task.id] ?? ''),
    done: isTaskDone(progress, lesson.id, task.id),
    hints: task.hints.slice(0, shown).map(typeable),
    hintsLeft: task.hints.length - shown,
    flavours: hasOneWay(task) ? ['pcs'] : flavours,
  };
}

/** A drill's timeline, as wide as the page's lesson at 1280 pixels; null: it measures no outage. */
export function timelineOf(drill: {
  readonly title: string;
  readonly outage: SeenOutage | null;
}): TimelineView | null {
  const { title, outage } = drill;
  if (outage === null) return null;
  const { phases, took, wentTo, lostOf } = words.timeline;
  const pieces = outage.parts === null ? [] : piecesOf(outage);
  const parts = pieces.map(({ phase, seconds }) => took(phases[phase], seconds));
  const lost = outage.row.reduce((sum, one) => sum + (one.answered ? 0 : one.samples), 0);
  const caption = [...(parts.length === 0 ? [] : [wentTo(parts)]), lostOf(outage.client, lost)];
  return { svg: drawOutage(title, outage, 560), caption: caption.join(' ') };
}

/** Notes that are kept of one deed. */
const mostNotes = 50;

/** What the desk is doing, after one more event of it. */
export function afterWork(work: WorkView, event: WorkEvent): WorkView {
  const { steps, notes } = work;
  const change = (name: string, part: Partial<WorkView['steps'][number]>): WorkView => {
    const at = steps.findLastIndex(({ step }) => step === name);
    const step = steps[at];
    return step === undefined ? work : { ...work, steps: steps.with(at, { ...step, ...part }) };
  };
  switch (event.type) {
    case 'step-started': {
      const step = { step: event.step, title: typeable(event.title), text: '' };
      return { ...work, steps: [...steps, { ...step, state: 'running' }] };
    }
    case 'step-progress':
      return change(event.step, { text: typeable(event.text) });
    case 'step-done':
      return change(event.step, { text: typeable(event.text ?? ''), state: 'done' });
    case 'step-failed':
      return change(event.step, { text: typeable(event.text), state: 'failed' });
    case 'note':
      return { ...work, notes: [...notes, typeable(event.text)].slice(-mostNotes) };
    default:
      return work;
  }
}

/** An error in words for the page; one that is a mistake in halab says so. */
export function errorView(thrown: unknown): ErrorView {
  const error = fileSystemError(thrown) ?? thrown;
  if (!(error instanceof HalabError))
    return {
      message: 'halab failed, and this is a mistake in halab itself.',
      why: error instanceof Error ? error.message : String(error),
      next: 'The terminal in which the desk runs has the details. What the machines hold is not touched.',
      exitCode: ExitCode.error,
    };
  const { message, reason, next, exitCode } = error;
  return {
    message: typeable(message),
    why: reason === undefined || reason.trim() === '' ? null : typeable(reason.trimEnd()),
    next: next === undefined ? null : typeable(next),
    exitCode,
  };
}
