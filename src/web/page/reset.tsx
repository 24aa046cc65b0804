import { useState } from 'preact/hooks';
import { messages } from '../../app/live/messages.ts';
import type { LessonView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';

/**
 * Renders the button that resets the VMs to their state at the start of the lesson. A click first
 * shows the user what the reset will do.
 */
export function ResetButton({ lesson, isBusy }: { lesson: LessonView; isBusy: boolean }) {
  const plan = useAction('plan-reset');
  const reset = useAction('reset');
  const [isConfirming, setConfirming] = useState(false);
  const error = plan.error ?? reset.error;
  return (
    <>
      <button
        type="button"
        class="link-button"
        disabled={isBusy || plan.isBusy}
        onClick={async () => setConfirming((await plan.run({ lesson: lesson.id })).error === null)}
      >
        {messages.reset}
      </button>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
      {isConfirming && plan.response !== null && (
        <ConfirmDialog
          title={messages.confirmReset(lesson.title)}
          choices={[
            {
              label: messages.confirmResetButton,
              onSelect: () => void reset.run({ lesson: lesson.id, forget: true }),
            },
          ]}
          onClose={() => setConfirming(false)}
        >
          <p>{plan.response.summary}</p>
          {plan.response.laterLessons.length > 0 && (
            <p>{messages.resetReopens(plan.response.laterLessons)}</p>
          )}
        </ConfirmDialog>
      )}
    </>
  );
}
