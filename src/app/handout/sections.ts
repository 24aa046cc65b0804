import { html, raw } from 'hono/html';
import type { Drill, Lesson, Task } from '../../course/model/lesson.ts';
import { renderHtml } from '../../course/text/render-html.ts';
import { splitAtSolutions } from '../../course/text/solution-sections.ts';
import { listQuestions, QUESTIONS } from '../drills/predictions.ts';

// Renders a lesson for a reader without a lab. A course may be untrusted, so its text passes either
// through `renderHtml` or through the `html` tag, which escapes it.

export type Html = ReturnType<typeof html>;

/** How solutions and the debriefs of drills appear. `omitted` leaves room to write instead. */
export type SolutionMode = 'omitted' | 'shown' | 'folded';

export interface LessonSection {
  /** Such as "Task 2". */
  readonly label: string;
  /** Plain text. */
  readonly title: string;
  readonly body: Html;
}

/** Renders Markdown with its headings below a section's h2, and marks goals and short code. */
export const renderProse = (markdown: string): Html =>
  raw(
    renderHtml(markdown)
      .replace(/(?<=<\/?h)[1-3]/g, (level) => (level === '3' ? '4' : '3'))
      .replace(/<p>(?=<strong>Your (?:task|challenge))/g, '<p class="goal">')
      .replace(/<code>(?=[^<]{1,32}<\/code>)/g, '<code class="short">'),
  );

/** Lists everything that follows a lesson's introduction, in the order in which it is done. */
export function listSections(lesson: Lesson, mode: SolutionMode): LessonSection[] {
  const { tasks, drills, challenge } = lesson;
  return [
    ...tasks.map((task, index) => ({
      label: `Task ${index + 1}`,
      ...renderTask(lesson, task, mode),
    })),
    ...drills.map((drill, index) => ({
      label: `Drill ${index + 1}`,
      ...renderDrill(lesson, drill, mode),
    })),
    { label: 'Summary', title: 'What you have learned', body: renderSummary(lesson) },
    ...(challenge === undefined
      ? []
      : [{ label: 'Optional challenge', ...renderTask(lesson, challenge, mode) }]),
  ];
}

/** An id such as "constructor" must not find an inherited property. */
const getText = (texts: Readonly<Record<string, string>>, id: string): string =>
  (Object.hasOwn(texts, id) ? texts[id] : undefined) ?? '';

/** The title of the task or drill replaces the heading with which its text begins. */
const removeHeading = (markdown: string): string => markdown.replace(/^## .*/, '');

function renderTask({ text }: Lesson, { id, title }: Task, mode: SolutionMode) {
  const pieces = splitAtSolutions(removeHeading(getText(text.tasks, id)));
  const lastSolution = pieces.findLast(({ isSolution }) => isSolution);
  const rendered = pieces.map((piece) => {
    if (!piece.isSolution) return renderProse(piece.text);
    if (mode === 'omitted' && piece === lastSolution) return notesForm;
    return renderAnswer('Solution', piece.text, mode);
  });
  return { title, body: html`${rendered}` };
}

function renderDrill({ text }: Lesson, drill: Drill, mode: SolutionMode) {
  const body = html`${renderProse(removeHeading(getText(text.drills, drill.id)))}
${mode === 'omitted' && renderPredictionForm(drill)}
${renderAnswer('Debrief', getText(text.debriefs, drill.id), mode)}`;
  return { title: drill.title, body };
}

function renderAnswer(caption: string, markdown: string, mode: SolutionMode): Html | null {
  if (mode === 'omitted' || markdown === '') return null;
  return mode === 'folded'
    ? html`<details class="answer"><summary>${caption}</summary>${renderProse(markdown)}</details>`
    : html`<div class="answer"><p class="label">${caption}</p>${renderProse(markdown)}</div>`;
}

const notesForm = html`<div class="notes"><p class="label">Your solution</p><hr><hr><hr><hr></div>`;

/** Asks the questions that halab asks before a drill, or an open one if it measures none. */
function renderPredictionForm(drill: Drill): Html {
  const questions = listQuestions(drill).map((id) => QUESTIONS[id]);
  const rows = (
    questions.length > 0 ? questions : [{ text: 'What will happen?', choices: {} }]
  ).map(({ text, choices }) => {
    const items = Object.values(choices).map((choice) => html`<li>${choice}</li>`);
    return html`<tr><td>${text}<ul>${items}</ul></td><td></td></tr>`;
  });
  return html`<table class="prediction">
<tr><th class="label">Your prediction</th><th class="label">What happened</th></tr>${rows}
</table>`;
}

const renderSummary = ({ takeaways, text, manPages }: Lesson): Html =>
  html`<ul class="takeaways">${takeaways.map((item) => html`<li>${renderProse(item)}</li>`)}</ul>
${renderProse(text.summary)}
<p class="man-pages"><strong>Man pages:</strong> ${manPages.join(', ')}</p>`;
