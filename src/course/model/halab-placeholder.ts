import { halabCommand } from '../../util/halab-command.ts';
import type { Course } from './lesson.ts';

/** First arguments that get no `--lab` option: they apply to no lab, or name one themselves. */
const labIndependentArgs = new Set([
  '--lab',
  'box',
  'completion',
  'course',
  'courses',
  'help',
  'image',
  'incident',
  'install-cli',
  'lesson',
  'smoke',
]);

/**
 * Replaces each `{{halab}}` placeholder in lesson text with the command that runs halab. The
 * command depends on the lab's name and on how halab is installed. Examples are `halab --lab
 * classic` and `npm start --`.
 */
export const expandHalabPlaceholder = (text: string, labName: string): string =>
  text.replace(/\{\{halab\}\}(?:\s+([a-z-]+))?/g, (_, firstArg = '') =>
    halabCommand(labIndependentArgs.has(firstArg) ? null : labName, firstArg),
  );

/**
 * Returns a copy of the course in which each `{{halab}}` placeholder is replaced by the command
 * that runs halab for this lab. The placeholder may occur in lesson texts, hints and takeaways.
 */
export function expandHalabInCourse(course: Course, labName: string): Course {
  const expand = (text: string): string => expandHalabPlaceholder(text, labName);
  const expandValues = (texts: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(Object.entries(texts).map(([id, text]) => [id, expand(text)]));
  const lessons = course.lessons.map((lesson) => ({
    ...lesson,
    tasks: lesson.tasks.map((task) => ({ ...task, hints: task.hints.map(expand) })),
    ...(lesson.challenge && {
      challenge: { ...lesson.challenge, hints: lesson.challenge.hints.map(expand) },
    }),
    takeaways: lesson.takeaways.map(expand),
    text: {
      intro: expand(lesson.text.intro),
      tasks: expandValues(lesson.text.tasks),
      drills: expandValues(lesson.text.drills),
      taskDebriefs: expandValues(lesson.text.taskDebriefs),
      drillDebriefs: expandValues(lesson.text.drillDebriefs),
      summary: expand(lesson.text.summary),
    },
  }));
  return { ...course, lessons };
}
