import { useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import type { LessonView } from '../protocol.ts';
import { useDeed } from './deeds.ts';
import { Question } from './question.tsx';
import { Trouble } from './trouble.tsx';

/** Brings the machines back to the lesson's start, once it was told what that does. */
export function Reset({ lesson, isBusy }: { lesson: LessonView; isBusy: boolean }) {
  const plan = useDeed('plan');
  const reset = useDeed('reset');
  const [isAsked, setAsked] = useState(false);
  const error = plan.error ?? reset.error;
  return (
    <>
      <button
        type="button"
        class="quiet"
        disabled={isBusy || plan.isBusy}
        onClick={async () => setAsked((await plan.run({ lesson: lesson.id })).error === null)}
      >
        {text.reset}
      </button>
      {error !== null && <Trouble error={error} isBusy={isBusy} />}
      {isAsked && plan.answer !== null && (
        <Question
          title={text.askReset(lesson.title)}
          answers={[
            {
              label: text.resetIt,
              act: () => void reset.run({ lesson: lesson.id, forget: true }),
            },
          ]}
          onClose={() => setAsked(false)}
        >
          <p>{plan.answer.sentence}</p>
          {plan.answer.later.length > 0 && <p>{text.resetLater(plan.answer.later)}</p>}
        </Question>
      )}
    </>
  );
}
