import { messages } from '../../app/live/messages.ts';
import type { LessonView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { ErrorPanel } from './error-panel.tsx';
import { Verdicts } from './verdicts.tsx';

/**
 * Renders the button that starts a lesson. If the VMs do not meet the lesson's prerequisites, it
 * also lists the checks that failed.
 */
export function BeginLesson({ lesson, isBusy }: { lesson: LessonView; isBusy: boolean }) {
  const { response, error, run, isBusy: isBeginning } = useAction('begin');
  const unmetChecks = response?.unmetChecks ?? [];
  return (
    <div class="begin">
      {lesson.start !== null && <p>{lesson.start}</p>}
      <button
        type="button"
        class="primary"
        disabled={isBusy}
        onClick={() => run({ lesson: lesson.id })}
      >
        {isBeginning ? messages.startingLesson : messages.startLesson}
      </button>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
      {response?.started === false && (
        <>
          <p>{messages.prerequisitesMissing}</p>
          <Verdicts verdicts={unmetChecks} />
          {lesson.start === null && (
            <button
              type="button"
              disabled={isBusy}
              onClick={() => run({ lesson: lesson.id, force: true })}
            >
              {messages.startAnyway}
            </button>
          )}
        </>
      )}
    </div>
  );
}
