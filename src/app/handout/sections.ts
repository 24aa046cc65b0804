import { html, raw } from 'hono/html';
import type { Flavour } from '../../course/model/flavours.ts';
import type { Course, Drill, Lesson, Task } from '../../course/model/lesson.ts';
import { findPart } from '../../course/progress/parts.ts';
import { getText } from '../../course/progress/reached-texts.ts';
import { selectFlavour } from '../../course/text/layers.ts';
import { renderHtml } from '../../course/text/render-html.ts';
import { splitAtSolutions } from '../../course/text/solution-sections.ts';

// Renders a lesson for a reader without a lab. A course may be untrusted, so its text passes either
// through `renderHtml` or through the `html` tag, which escapes it.

export type Html = ReturnType<typeof html>;

export interface TextOptions {
  /** How solutions and debriefs appear. `omitted` leaves room to write instead. */
  readonly mode: 'omitted' | 'shown' | 'folded';
  /** The only tool to show. By default, both tools appear with labels. */
  readonly flavour?: Flavour | undefined;
}

export interface LessonSection {
  /** Such as "Task 2". */
  readonly label: string;
  /** Plain text. */
  readonly title: string;
  readonly body: Html;
}

/** Renders Markdown with its headings below a section's h2, and marks short code. */
export const renderProse = (markdown: string, flavour?: Flavour): Html =>
  raw(
    renderHtml(selectFlavour(markdown, flavour ?? null))
      .replace(/(?<=<\/?h)[1-3]/g, (level) => (level === '3' ? '4' : '3'))
      .replace(/<code>(?=[^<]{1,32}<\/code>)/g, '<code class="short">'),
  );

/** Lists everything that follows a lesson's introduction, in the order in which it is done. */
export function listSections(
  course: Course,
  lesson: Lesson,
  options: TextOptions,
): LessonSection[] {
  const { tasks, drills, challenge } = lesson;
  const listDrills = (task?: Task) => drills.filter(({ follows }) => follows === task?.id);
  const orderedDrills = [...tasks.flatMap(listDrills), ...listDrills()];
  const toSection = (drill: Drill): LessonSection => ({
    label: `Drill ${orderedDrills.indexOf(drill) + 1}`,
    ...renderDrill(lesson, drill, options),
  });
  const part = findPart(course, lesson);
  return [
    ...tasks.flatMap((task, index) => [
      { label: `Task ${index + 1}`, ...renderTask(lesson, task, options) },
      ...listDrills(task).map(toSection),
    ]),
    ...listDrills().map(toSection),
    { label: 'Summary', title: 'What you have learned', body: renderSummary(lesson, options) },
    ...(challenge === undefined
      ? []
      : [{ label: 'Optional challenge', ...renderTask(lesson, challenge, options) }]),
    ...(part?.summary && part.lessons.at(-1)?.id === lesson.id
      ? [{ label: 'End of the part', title: part.title, body: renderProse(part.summary) }]
      : []),
  ];
}

function renderTask({ text }: Lesson, { id, title }: Task, options: TextOptions) {
  const pieces = splitAtSolutions(getText(text.tasks, id));
  const lastSolution = pieces.findLast(({ isSolution }) => isSolution);
  const rendered = pieces.map((piece) => {
    if (!piece.isSolution) return renderProse(piece.text, options.flavour);
    if (options.mode === 'omitted' && piece === lastSolution) return notesForm;
    return renderAnswer('Solution', piece.text, options);
  });
  const debrief = renderAnswer('Debrief', getText(text.taskDebriefs, id), options);
  return { title, body: html`${rendered}${debrief}` };
}

function renderDrill({ text }: Lesson, drill: Drill, options: TextOptions) {
  const answer = drill.question ? `**Answer:** ${drill.question.answer}\n\n` : '';
  const body = html`${renderProse(getText(text.drills, drill.id), options.flavour)}
${options.mode === 'omitted' ? renderPredictionForm(drill) : renderQuestion(drill)}
${renderAnswer('Debrief', `${answer}${getText(text.drillDebriefs, drill.id)}`, options)}`;
  return { title: drill.title, body };
}

function renderAnswer(caption: string, markdown: string, options: TextOptions): Html | null {
  if (options.mode === 'omitted' || markdown === '') return null;
  const prose = renderProse(markdown, options.flavour);
  return options.mode === 'folded'
    ? html`<details class="answer"><summary>${caption}</summary>${prose}</details>`
    : html`<div class="answer"><p class="label">${caption}</p>${prose}</div>`;
}

const notesForm = html`<div class="notes"><p class="label">Your solution</p><hr><hr><hr><hr></div>`;

const renderQuestion = ({ question }: Drill): Html | undefined =>
  question &&
  html`<p><strong>${question.text}</strong></p>
<ul>${question.choices.map((choice) => html`<li>${choice}</li>`)}</ul>`;

const renderPredictionForm = (drill: Drill): Html =>
  html`<table class="prediction">
<tr><th class="label">Your prediction</th><th class="label">What happened</th></tr>
<tr><td>${renderQuestion(drill) ?? html`What will happen?<ul></ul>`}</td><td></td></tr>
</table>`;

const renderSummary = ({ takeaways, text, manPages }: Lesson, { flavour }: TextOptions): Html =>
  html`<ul class="takeaways">${takeaways.map((item) => html`<li>${renderProse(item)}</li>`)}</ul>
${renderProse(text.summary, flavour)}
<p class="man-pages"><strong>Man pages:</strong> ${manPages.join(', ')}</p>`;
