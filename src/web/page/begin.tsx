import { text } from '../../app/live/text.ts';
import type { LessonView } from '../protocol.ts';
import { useDeed } from './deeds.ts';
import { Trouble } from './trouble.tsx';
import { Verdicts } from './verdicts.tsx';

/** Begins a lesson, or tells what it builds on and is gone. */
export function Begin({ lesson, isBusy }: { lesson: LessonView; isBusy: boolean }) {
  const { answer, error, run, isBusy: isBeginning } = useDeed('begin');
  const gone = answer?.gone ?? [];
  return (
    <div class="begin">
      {lesson.start !== null && <p>{lesson.start}</p>}
      <button
        type="button"
        class="main"
        disabled={isBusy}
        onClick={() => run({ lesson: lesson.id })}
      >
        {isBeginning ? text.beginning : text.begin}
      </button>
      {error !== null && <Trouble error={error} isBusy={isBusy} />}
      {answer?.begun === false && (
        <>
          <p>{text.gone}</p>
          <Verdicts verdicts={gone} />
          {lesson.start === null && (
            <button
              type="button"
              disabled={isBusy}
              onClick={() => run({ lesson: lesson.id, anyway: true })}
            >
              {text.beginAnyway}
            </button>
          )}
        </>
      )}
    </div>
  );
}
