import { html } from 'hono/html';
import { examMessages } from './messages.ts';
import type { ExamReport, ObjectiveReport } from './report.ts';

/**
 * Renders a report as a printable HTML page that needs no other file. The texts come from a course
 * and from the VMs, so the `html` tag escapes them.
 */
export const renderReportPage = (report: ExamReport): string =>
  html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${report.title}: report</title>
<style>
  body { max-width: 48rem; margin: 2rem auto; padding: 0 1rem; font: 11pt/1.45 system-ui, sans-serif; }
  table { width: 100%; margin-block: 1rem; border-collapse: collapse; }
  th, td { padding: 0.3rem 0; border-bottom: 1px solid #bbb; text-align: left; vertical-align: top; }
  tr > :last-child { padding-left: 1rem; text-align: right; white-space: nowrap; }
  table, section { break-inside: avoid; }
  small { display: block; color: #444; font-weight: normal; overflow-wrap: anywhere; }
</style>
<h1>${report.title}</h1>
<p>${new Date(report.endedAt).toLocaleDateString('sv-SE')}</p>
<p><strong>${report.summary}</strong></p>
${report.objectives.map((objective) => renderObjective(objective, report))}
${report.review.length > 0 && html`<h2>${examMessages.lessonsToReview}</h2>`}
${report.review.map(renderLesson)}
<p>To repeat this exam: <code>halab exam start ${report.startArgs}</code></p>
<p>${examMessages.selfAssessment}</p>
</html>
`.toString();

function renderObjective(objective: ObjectiveReport, { review }: ExamReport) {
  const { title, points, maxPoints, criteria } = objective;
  const lesson = points < maxPoints && review.find(({ id }) => id === objective.lesson);
  const link = lesson && html`<small>Review: <a href="#${lesson.id}">${lesson.title}</a></small>`;
  const rows = criteria.map(
    (criterion) => html`
  <tr>
    <td>${criterion.description}<small>${criterion.explanation}</small></td>
    <td>${criterion.points} / ${criterion.maxPoints}</td>
  </tr>`,
  );
  return html`<table>
  <tr><th>${title}${link}</th><th>${points} / ${maxPoints}</th></tr>${rows}
</table>
`;
}

const renderLesson = ({ id, title, takeaways }: ExamReport['review'][number]) =>
  html`<section id="${id}">
  <h3>${title}</h3>
  <p>To read the lesson: <code>halab learn ${id}</code></p>
  <ul>${takeaways.map((takeaway) => html`<li>${takeaway}</li>`)}</ul>
</section>
`;
