import { lessonCells } from '../../../app/live/cells.ts';
import type { ScriptGroup } from '../../../course/authoring/list-scripts.ts';
import type { Course, Lesson } from '../../../course/model/lesson.ts';
import { countSolved, formatSolvedCounts } from '../../../course/progress/help.ts';
import { describePart, listParts } from '../../../course/progress/parts.ts';
import { suggestLargerLab } from '../../../course/progress/pick.ts';
import {
  describeLabShortfall,
  fitsLab,
  getLessonStatus,
  type Progress,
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

/** Renders the parts of a course, with one line for each lesson. */
export function renderLessons(
  course: Course,
  progress: Progress,
  style: Style = getStdoutStyle(),
): string {
  const titleWidth = Math.max(...course.lessons.map(({ title }) => title.length));
  const renderLine = (lesson: Lesson): string => {
    const status = getLessonStatus(course, progress, lesson.id);
    const { sign, text } = lessonCells[status];
    const number = String(course.lessons.indexOf(lesson) + 1).padStart(2);
    const mark = status === 'done' ? style.good(style.symbols[sign]) : style.symbols[sign];
    const details = `${String(lesson.minutes).padStart(2)} min  ${text}`;
    const title = stripControlChars(lesson.title).padEnd(Math.min(titleWidth, style.width - 34));
    return `${mark} ${number}. ${title}  ${details}`;
  };
  const parts = listParts(course).map(({ title, lessons }) => {
    const heading = style.bold(stripControlChars(describePart({ title, lessons })));
    return [...(title === '' ? [] : [heading]), ...lessons.map(renderLine)].join('\n');
  });
  const solved = formatSolvedCounts(countSolved(progress, course.lessons));
  const unfit = course.lessons.find((lesson) => !fitsLab(course, lesson));
  const notes = [
    ...(solved === '' ? [] : [`Tasks solved: ${solved}.`]),
    ...(unfit === undefined ? [] : [`"${unfit.title}": ${describeLabTooSmall(course, unfit)}`]),
  ].map((note) => wrap(stripControlChars(note), style.width));
  return [renderHeading(course.title, style), ...parts, ...notes].join('\n\n');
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
