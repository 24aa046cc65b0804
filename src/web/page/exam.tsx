import { useEffect, useState } from 'preact/hooks';
import { examMessages } from '../../app/exams/messages.ts';
import type { ExamView } from '../../app/exams/views.ts';
import { messages } from '../../app/live/messages.ts';
import { useAction } from './actions.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';
import { ExamResult } from './exam-result.tsx';
import { ExamReview } from './exam-review.tsx';
import { Prose } from './prose.tsx';
import { useReveal } from './reveal.ts';

interface ExamProps {
  readonly exam: ExamView;
  readonly isBusy: boolean;
  /** The server's current time in milliseconds. */
  readonly nowMs: number;
}

/** Renders the current part of an open exam with its toolbar, or the report of a finished one. */
export function Exam({ exam, isBusy, nowMs }: ExamProps) {
  const submit = useAction('exam-submit');
  const giveUp = useAction('exam-give-up');
  const [question, setQuestion] = useState<'submit' | 'give-up' | null>(null);
  const error = submit.error ?? giveUp.error;
  // An error appears below the tasks, which are longer than the pane.
  const end = useReveal(error);
  // A question is about one part, which another page or a terminal may have submitted.
  useEffect(() => setQuestion(null), [exam.phase]);
  if (exam.phase === 'finished')
    return (
      <>
        <ExamResult report={exam.report} />
        <ExamReview parts={exam.reachedParts} isBusy={isBusy} />
      </>
    );
  const text = examMessages;
  const isWorking = exam.phase === 'working';
  return (
    <article>
      <h1>{exam.title}</h1>
      <h2>{text.part(exam)}</h2>
      <div aria-live="polite">
        {isWorking && nowMs > Date.parse(exam.deadline) && <p class="note">{text.timeIsUp}</p>}
        {!isWorking && <p>{text.submitted}</p>}
      </div>
      {isWorking && <Prose markdown={exam.text} />}
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} offersStart={false} />}
      <div class="ticket-end" ref={end} />
      <div class="buttons task-toolbar">
        <button
          type="button"
          class="primary"
          disabled={isBusy}
          onClick={() => (isWorking ? setQuestion('submit') : submit.run({ part: exam.part }))}
        >
          {isWorking ? text.submit : text.resume}
        </button>
        <button type="button" disabled={isBusy} onClick={() => setQuestion('give-up')}>
          {messages.incidents.giveUp}
        </button>
      </div>
      {question === 'submit' && (
        <ConfirmDialog
          title={text.confirmSubmit(exam)}
          choices={[
            {
              label: text.confirmSubmitButton,
              onSelect: () => void submit.run({ part: exam.part }),
            },
          ]}
          onClose={() => setQuestion(null)}
        >
          <p>{text.confirmSubmitDetail}</p>
        </ConfirmDialog>
      )}
      {question === 'give-up' && (
        <ConfirmDialog
          title={text.confirmGiveUp}
          choices={[{ label: text.confirmGiveUpButton, onSelect: () => void giveUp.run({}) }]}
          onClose={() => setQuestion(null)}
        >
          <p>{text.confirmGiveUpDetail}</p>
        </ConfirmDialog>
      )}
    </article>
  );
}
