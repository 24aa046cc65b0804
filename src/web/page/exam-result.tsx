import { examMessages } from '../../app/exams/messages.ts';
import type { ExamReport, ObjectiveReport } from '../../app/exams/report.ts';
import { useAction } from './actions.ts';
import { download } from './download.ts';
import { ErrorPanel } from './error-panel.tsx';
import { StatusIcon } from './status-icon.tsx';

/** Renders the outcome of a finished exam, its points and the lessons to review. */
export function ExamResult({ report }: { readonly report: ExamReport }) {
  const page = useAction('exam-report');
  const savePage = async (): Promise<void> => {
    const { response } = await page.run({});
    if (response !== null)
      download(`data:text/html,${encodeURIComponent(response.html)}`, 'exam-report.html');
  };
  const hasPassed = report.outcome === 'passed';
  const text = examMessages;
  return (
    <article>
      <h1>{report.title}</h1>
      <div class={hasPassed ? 'outcome passed' : 'outcome failed'}>
        <StatusIcon name={hasPassed ? 'good' : 'bad'} />
        <p>{report.summary}</p>
      </div>
      {report.objectives.map((objective) => (
        <Scores key={objective.title} objective={objective} review={report.review} />
      ))}
      <p class="muted">{text.selfAssessment}</p>
      {page.error !== null && <ErrorPanel error={page.error} isBusy={false} offersStart={false} />}
      <button type="button" onClick={savePage}>
        {text.saveReport}
      </button>
    </article>
  );
}

function Scores({
  objective: { title, points, maxPoints, lesson, criteria },
  review,
}: Pick<ExamReport, 'review'> & { readonly objective: ObjectiveReport }) {
  const lessonTitle = review.find(({ id }) => id === lesson)?.title ?? lesson;
  return (
    <table class="scores">
      <tbody>
        <tr>
          <th scope="col">
            {title}
            {points < maxPoints && lessonTitle !== null && (
              <small>{examMessages.review(lessonTitle)}</small>
            )}
          </th>
          <th scope="col">{`${points} / ${maxPoints}`}</th>
        </tr>
        {criteria.map((criterion) => (
          <tr key={criterion.description}>
            <td>
              {criterion.description}
              <small>{criterion.explanation}</small>
            </td>
            <td>{`${criterion.points} / ${criterion.maxPoints}`}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
