import { messages } from '../../../app/live/messages.ts';
import { isChallenge } from '../../../course/model/challenge.ts';
import { type Flavour, hasCommonSolution } from '../../../course/model/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../../course/model/lesson.ts';
import { describePartEnd, findPart } from '../../../course/progress/parts.ts';
import { getFlavour, type Progress } from '../../../course/progress/progress.ts';
import { getText, type TitledText } from '../../../course/progress/reached-texts.ts';
import { describeTargets } from '../../../course/text/describe-targets.ts';
import { extractGoal, selectFlavour, splitDetail } from '../../../course/text/layers.ts';
import { selectSolutionSections } from '../../../course/text/solution-sections.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { renderMarkdown } from '../markdown.ts';
import { type Style, wrap } from '../style.ts';
import { getStdoutStyle, indentScript, renderHeading } from './text.ts';

/** Renders a text of a lesson for the users of one tool, without its "More detail". */
const renderMainText = (markdown: string, flavour: Flavour, style: Style): string =>
  renderMarkdown(splitDetail(selectFlavour(markdown, flavour)).main, style);

/** Renders the "More detail" of each text that has one. Returns '' if none has. */
export const renderDetails = (
  texts: readonly TitledText[],
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string =>
  texts
    .flatMap(({ title, markdown }) => {
      const { detail } = splitDetail(selectFlavour(markdown, flavour));
      if (detail === '') return [];
      return [renderHeading(`More detail: ${title}`, style), renderMarkdown(detail, style)];
    })
    .join('\n\n');

/** Renders a lesson's heading and introduction. The heading includes the lesson's number. */
export function renderLesson(
  course: Course,
  lesson: Lesson,
  labName: string,
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string {
  const number = course.lessons.findIndex(({ id }) => id === lesson.id) + 1;
  const head = renderHeading(
    `Lesson ${number} of ${course.lessons.length}: ${lesson.title}`,
    style,
  );
  const part = stripControlChars(findPart(course, lesson)?.title ?? '');
  const position = part === '' ? '' : `belongs to the part "${part}", and `;
  return [
    head,
    wrap(`This lesson ${position}takes about ${lesson.minutes} minutes.`, style.width),
    wrap(`To look up a term, run: ${halabCommand(labName, 'glossary')}`, style.width),
    '',
    renderMainText(lesson.text.intro, flavour, style),
  ]
    .join('\n')
    .trimEnd();
}

/**
 * Renders the heading and the instructions of one task in a lesson. The heading includes the task's
 * number.
 * @param showsSolution Includes the commands that the text otherwise leaves to the learner.
 */
export function renderTask(
  lesson: Lesson,
  task: Task,
  showsSolution: boolean,
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string {
  const number = isChallenge(task) ? null : lesson.tasks.findIndex(({ id }) => id === task.id) + 1;
  const head = renderHeading(
    `${messages.taskNumber(number, lesson.tasks.length)}: ${task.title}`,
    style,
  );
  const text = selectSolutionSections(getText(lesson.text.tasks, task.id), showsSolution);
  return [head, '', renderMainText(text, flavour, style)].join('\n').trimEnd();
}

/**
 * Renders a task's goal for a second time if the task would push it off the screen. Returns ''
 * otherwise, and if the output is no terminal.
 * @param rowsBelow The number of rows that the caller prints below the rendered task.
 */
export function renderGoalReminder(
  lesson: Lesson,
  task: Task,
  flavour: Flavour,
  renderedTask: string,
  rowsBelow: number,
): string {
  // The heading and its underline may scroll away.
  if (!(renderedTask.split('\n').length - 2 + rowsBelow > process.stdout.rows)) return '';
  const goal = extractGoal(selectFlavour(getText(lesson.text.tasks, task.id), flavour));
  return renderMarkdown(goal, getStdoutStyle());
}

/** Renders the title of a lesson's challenge and says how it works. Returns '' if there is none. */
export function renderChallengeOffer(
  { challenge }: Lesson,
  style: Style = getStdoutStyle(),
): string {
  if (challenge === undefined) return '';
  const title = style.bold(stripControlChars(messages.challenge.title(challenge.title)));
  return `${wrap(title, style.width)}\n${wrap(messages.challenge.offer, style.width)}`;
}

/** Returns the text that follows a task or a drill once it has passed. */
export const getDebrief = ({ text }: Lesson, step: Task | Drill): TitledText => ({
  title: step.title,
  markdown: getText('hints' in step ? text.taskDebriefs : text.drillDebriefs, step.id),
});

/** Renders the debrief of each of the given tasks and drills, for those that have one. */
export const renderDebriefs = (
  lesson: Lesson,
  steps: readonly (Task | Drill)[],
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string[] =>
  steps.flatMap((step) => {
    const text = renderMainText(getDebrief(lesson, step).markdown, flavour, style);
    return text === '' ? [] : `${renderHeading(`Debrief: ${step.title}`, style)}\n\n${text}`;
  });

/**
 * Renders one of the hints that help the learner solve a task.
 * @param index The zero-based index of the hint.
 */
export function renderHint(
  task: Task,
  index: number,
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string {
  return [
    style.bold(`Hint ${index + 1} of ${task.hints.length}`),
    '',
    renderMainText(task.hints[index] ?? '', flavour, style),
  ].join('\n');
}

/**
 * Renders the solution to a task as a list of steps. Each step names the machines and shows the
 * commands that the learner must run on those machines as root.
 */
export function renderSolution(
  task: Task,
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string {
  const steps = task.solution[flavour].map(({ on, run }) =>
    [`${describeTargets(on)}:`, ...indentScript(run, style)].join('\n'),
  );
  const title = hasCommonSolution(task) ? 'Solution' : `Solution with ${flavour}`;
  return [style.bold(stripControlChars(`${title}: ${task.title}`)), ...steps].join('\n\n');
}

/**
 * Renders the end of a lesson: its takeaways, its summary and its man pages. The last lesson of a
 * part is followed by the end of that part.
 */
export function renderLessonEnd(
  course: Course,
  progress: Progress,
  lesson: Lesson,
  style: Style = getStdoutStyle(),
): string {
  const parts = [
    wrap(
      style.bold(`Lesson done: ${stripControlChars(lesson.title)}`),
      style.width,
      `${style.good(style.symbols.good)} `,
      '  ',
    ),
  ];
  if (lesson.takeaways.length > 0) {
    parts.push(
      style.bold('What you have learned'),
      renderMarkdown(lesson.takeaways.map((takeaway) => `- ${takeaway}`).join('\n'), style),
    );
  }
  parts.push(renderMainText(lesson.text.summary, getFlavour(progress), style));
  if (lesson.manPages.length > 0)
    parts.push(
      wrap(stripControlChars(`Man pages on the VMs: ${lesson.manPages.join(', ')}`), style.width),
    );
  parts.push(
    renderMainText(describePartEnd(course, progress, lesson), getFlavour(progress), style),
  );
  return parts.filter((part) => part !== '').join('\n\n');
}

/** Renders the title of a drill, and the lesson's description of that drill. */
export function renderDrillIntroduction(
  lesson: Lesson,
  drill: Drill,
  flavour: Flavour,
  style: Style = getStdoutStyle(),
): string {
  const text = renderMainText(getText(lesson.text.drills, drill.id), flavour, style);
  return `${renderHeading(`Drill: ${drill.title}`, style)}\n\n${text}`.trimEnd();
}
