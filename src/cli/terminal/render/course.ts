import { lessonCells } from '../../../app/live/cells.ts';
import type { ScriptGroup } from '../../../course/authoring/list-scripts.ts';
import type { Course, Lesson } from '../../../course/model/lesson.ts';
import { describeLessonWork } from '../../../course/progress/help.ts';
import { suggestLargerLab } from '../../../course/progress/pick.ts';
import {
  describeLabShortfall,
  getLessonStatus,
  type Progress,
  unlocksDependents,
} from '../../../course/progress/progress.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { type Style, wrap } from '../style.ts';
import { getStdoutStyle, indentScript, renderHeading } from './text.ts';

/** One entry in the output of `halab courses`. */
interface CourseSummary {
  readonly name: string;
  readonly title: string;
  readonly lessons: number;
  readonly minutes: number;
  /** The name of the current lab if it uses this course, or else null. */
  readonly lab: string | null;
}

/** Renders the list of courses, followed by the command that creates a lab for another course. */
export function renderCourses(
  courses: readonly CourseSummary[],
  labName: string,
  style: Style = getStdoutStyle(),
): string {
  const lines = courses.map(({ name, title, lessons, minutes, lab }) => {
    const size = `${lessons} ${lessons === 1 ? 'lesson' : 'lessons'}, about ${Math.max(1, Math.round(minutes / 60))} h`;
    const usage = lab === null ? '' : `; used by the lab "${lab}"`;
    return wrap(stripControlChars(`${name}: ${title} (${size}${usage})`), style.width, '', '  ');
  });
  const other = courses.find(({ lab }) => lab === null)?.name;
  const advice = courses.some(({ lab }) => lab !== null)
    ? `To take another course, create a second lab: ${halabCommand(other ?? null, `up --course ${other}`)}`
    : `To create a lab for a course, run: ${halabCommand(labName, `up --course ${other}`)}`;
  return [...lines, ...(other === undefined ? [] : ['', advice])].join('\n');
}

/**
 * Renders a course's lessons with their status and duration. The entry for a locked lesson also
 * names the lessons that the learner must finish first.
 */
export function renderLessons(
  course: Course,
  progress: Progress,
  style: Style = getStdoutStyle(),
): string {
  const lines = course.lessons.map((lesson, index) => {
    const status = getLessonStatus(course, progress, lesson.id);
    const { sign: symbol, text } = lessonCells[status];
    const number = String(index + 1).padStart(String(course.lessons.length).length);
    const mark = status === 'done' ? style.good(style.symbols[symbol]) : style.symbols[symbol];
    const head = `${mark} ${number}. `;
    const indent = ' '.repeat(number.length + 4);
    const details = `${text}, about ${lesson.minutes} minutes`;
    const first = wrap(
      `${style.bold(stripControlChars(lesson.title))} (${details})`,
      style.width,
      head,
      indent,
    );
    if (status === 'unfit')
      return `${first}\n${wrap(stripControlChars(describeLabTooSmall(course, lesson)), style.width, indent)}`;
    const work = describeLessonWork(progress, lesson);
    if (status !== 'locked')
      return work === '' ? first : `${first}\n${wrap(work, style.width, indent)}`;
    const unfinished = lesson.requires.filter(
      (id) => !unlocksDependents(getLessonStatus(course, progress, id)),
    );
    const titles = unfinished.map(
      (id) => `"${course.lessons.find((other) => other.id === id)?.title ?? id}"`,
    );
    return titles.length === 0
      ? first
      : `${first}\n${wrap(stripControlChars(`This lesson unlocks after you finish ${titles.join(' and ')}.`), style.width, indent)}`;
  });
  return [renderHeading(course.title, style), '', ...lines].join('\n');
}

/** Explains why the lab is too small for a lesson and how to create a larger one. */
export const describeLabTooSmall = (course: Course, lesson: Lesson): string =>
  `${describeLabShortfall(course, lesson)} ${suggestLargerLab(course, lesson)}`;

/**
 * Renders groups of scripts. If a group runs the same script on the same machines several times,
 * the script is listed only once.
 */
export function renderScripts(
  groups: readonly ScriptGroup[],
  style: Style = getStdoutStyle(),
): string {
  const parts = groups.flatMap(({ title, scripts }) => {
    const seen = new Set<string>();
    const unique = scripts.filter(({ on, run }) => {
      const key = `${on}\n${run}`;
      return !seen.has(key) && seen.add(key);
    });
    return [
      style.bold(stripControlChars(title)),
      ...unique.map(({ label, on, run }) =>
        [
          wrap(stripControlChars(`${label}, on ${on}:`), style.width),
          ...indentScript(run, style),
        ].join('\n'),
      ),
    ];
  });
  return parts.join('\n\n');
}
