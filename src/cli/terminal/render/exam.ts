import { examMessages } from '../../../app/exams/messages.ts';
import type { ExamReport, ObjectiveReport } from '../../../app/exams/report.ts';
import type { ExamSummary, OpenExamView } from '../../../app/exams/views.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { formatDuration, formatTimeOfDay } from '../../../util/time-format.ts';
import { renderMarkdown } from '../markdown.ts';
import { renderTable, type Style, wrap } from '../style.ts';

export const renderExams = (exams: readonly ExamSummary[], style: Style): string =>
  renderTable(
    ['Name', 'Exam', 'Minutes', 'Tasks', 'Incidents'],
    exams.map(({ name, title, minutes, objectives, incidents }) =>
      [name, title, minutes, objectives, incidents].map(String),
    ),
    style,
  );

/** Renders the tasks of an open exam. The clock comes last, so that it stays on the screen. */
export function renderOpenExam(view: OpenExamView, nowMs: number, style: Style): string {
  const heading = `## ${view.title}: ${examMessages.part(view).toLowerCase()}`;
  if (view.phase === 'submitted') {
    const clock = `The clock has stopped with ${formatDuration(view.remainingSeconds)} left.`;
    return renderMarkdown(`${heading}\n\n${clock}`, style);
  }
  const seconds = (Date.parse(view.deadline) - nowMs) / 1000;
  const deadline = formatTimeOfDay(view.deadline);
  const clock =
    seconds > 0
      ? `**Time left for the whole exam: ${formatDuration(seconds)}** (until ${deadline})`
      : `**The time ran out at ${deadline}.** Submit this part to have it graded.`;
  return renderMarkdown([heading, view.text, clock].join('\n\n'), style);
}

export function renderExamReport(report: ExamReport, style: Style): string {
  const { title, objectives, summary } = report;
  const rows = objectives.map((one) => [one.title, `${one.points}/${one.maxPoints}`]);
  return [
    renderMarkdown(`## ${title}: report`, style),
    ...objectives
      .filter(({ points, maxPoints }) => points < maxPoints)
      .map((objective) => renderMissedObjective(objective, report, style)),
    renderTable(['Objective', 'Points'], rows, style),
    wrap(summary, style.width),
    wrap(examMessages.selfAssessment, style.width),
  ].join('\n\n');
}

function renderMissedObjective(
  { title, criteria, lesson }: ObjectiveReport,
  { review }: ExamReport,
  style: Style,
): string {
  const lessonTitle = review.find(({ id }) => id === lesson)?.title ?? lesson;
  return [
    style.bold(title),
    ...criteria
      .filter(({ status }) => status !== 'passed')
      .flatMap(({ description, maxPoints, explanation }) => [
        wrap(`0/${maxPoints} ${description}`, style.width, '  '),
        wrap(explanation, style.width, '    '),
      ]),
    ...(lessonTitle === null
      ? []
      : [`  ${examMessages.review(lessonTitle)}: ${halabCommand(null, `learn ${lesson}`)}`]),
  ].join('\n');
}
