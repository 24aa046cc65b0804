import { messages } from '../../app/live/messages.ts';
import type { LessonView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { ErrorPanel } from './error-panel.tsx';
import { ResetButton } from './reset.tsx';
import { useReveal } from './reveal.ts';
import { Verdicts } from './verdicts.tsx';

/**
 * Renders the button that starts a lesson. If the VMs do not meet the lesson's prerequisites, it
 * also lists the checks that failed.
 */
export function BeginLesson({ lesson, isBusy }: { lesson: LessonView; isBusy: boolean }) {
  const { response, error, run, isBusy: isBeginning } = useAction('begin');
  const unmetChecks = response?.unmetChecks ?? [];
  const ref = useReveal(error ?? (response?.started === false ? response : null));
  return (
    <div class="begin" ref={ref}>
      {lesson.start !== null && <p class="note">{messages.setupStep(lesson.start)}</p>}
      <div class="buttons task-toolbar">
        <button
          type="button"
          class="primary"
          disabled={isBusy}
          onClick={() => run({ lesson: lesson.id })}
        >
          {isBeginning ? messages.startingLesson : messages.startLesson}
        </button>
      </div>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
      {response?.started === false && (
        <>
          <p>{messages.prerequisitesMissing}</p>
          <Verdicts verdicts={unmetChecks} />
          <ResetButton lesson={lesson} isBusy={isBusy} />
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
