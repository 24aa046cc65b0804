import { useState } from 'preact/hooks';
import { examMessages } from '../../app/exams/messages.ts';
import type { ExamSummary } from '../../app/exams/views.ts';
import { messages } from '../../app/live/messages.ts';
import type { Actions } from '../protocol.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';

type StartRequest = Actions['exam-start']['request'];

interface ExamListProps {
  readonly exams: readonly ExamSummary[];
  readonly isBusy: boolean;
  readonly onStart: (request: StartRequest) => void;
}

/** Lists the exams, each with a Start button. */
export function ExamList({ exams, isBusy, onStart }: ExamListProps) {
  const [unconfirmed, setUnconfirmed] = useState<StartRequest | null>(null);
  if (exams.length === 0) return null;
  const text = examMessages;
  return (
    <article>
      <h2>{text.title}</h2>
      <p>{text.intro}</p>
      <ul class="tickets">
        {exams.map((exam) => (
          <li key={`${exam.course}/${exam.name}`}>
            <span>
              {exam.title}
              <small>{text.contents(exam)}</small>
            </span>
            <button
              type="button"
              aria-label={messages.incidents.startTicket(exam.title)}
              disabled={isBusy}
              onClick={() => setUnconfirmed({ course: exam.course, name: exam.name })}
            >
              {messages.incidents.start}
            </button>
          </li>
        ))}
      </ul>
      <p class="muted">{text.selfAssessment}</p>
      {unconfirmed !== null && (
        <ConfirmDialog
          title={text.confirmStart}
          choices={[{ label: text.confirmStartButton, onSelect: () => onStart(unconfirmed) }]}
          onClose={() => setUnconfirmed(null)}
        >
          <p>{text.confirmStartDetail}</p>
        </ConfirmDialog>
      )}
    </article>
  );
}
