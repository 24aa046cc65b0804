import { useEffect, useRef, useState } from 'preact/hooks';
import type { AttemptView } from '../../app/incidents/views.ts';
import { messages } from '../../app/live/messages.ts';
import { useAction } from './actions.ts';
import { ConfirmButton, ConfirmDialog } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';
import { Prose } from './prose.tsx';
import { StatusIcon } from './status-icon.tsx';
import { VERDICT_ICONS } from './verdicts.tsx';

interface OpenIncidentProps {
  readonly attempt: AttemptView;
  readonly isHidden: boolean;
  readonly isBusy: boolean;
  /** Called when a check has ended, so that the learner sees its result or its question. */
  readonly onNeedsAttention: () => void;
}

/** Renders the ticket of an open attempt, with its hints, the last check and the toolbar. */
export function OpenIncident({ attempt, isHidden, isBusy, onNeedsAttention }: OpenIncidentProps) {
  const check = useAction('incident-check');
  const hint = useAction('incident-hint');
  const giveUp = useAction('incident-give-up');
  const [warning, setWarning] = useState<string | null>(null);
  const runCheck = async (mayDisturb: boolean): Promise<void> => {
    const { response } = await check.run({ mayDisturb });
    onNeedsAttention();
    if (response?.status === 'unconfirmed') setWarning(response.message);
  };
  const result = check.response;
  const error = check.error ?? hint.error ?? giveUp.error;
  const end = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // Hints and results appear below the ticket, which is longer than the pane.
    if ((result ?? error ?? hint.response) !== null)
      end.current?.scrollIntoView({ block: 'nearest' });
  }, [result, error, hint.response, attempt.hints.length]);
  const hintsLeft = attempt.hintCount - attempt.hints.length;
  const text = messages.incidents;
  return (
    <article hidden={isHidden}>
      <h1>{attempt.title}</h1>
      <p class="muted">{text.levelOf(attempt.level)}</p>
      <h2 class="visually-hidden">{text.ticket}</h2>
      <Prose markdown={attempt.ticket} />
      {/* Screen readers only announce changes in a live region that already exists. */}
      <div aria-live="polite">
        {attempt.hints.map((markdown, index) => (
          <section key={markdown} class="hint">
            <h3>{messages.hintTitle(index + 1)}</h3>
            <Prose markdown={markdown} />
          </section>
        ))}
        {(result?.status === 'failed' || result?.status === 'unknown') && (
          <div class={`outcome ${result.status}`}>
            <StatusIcon name={VERDICT_ICONS[result.status]} />
            <p>
              <strong>{text.results[result.status]}</strong> {result.message}
            </p>
          </div>
        )}
      </div>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} offersStart={false} />}
      <div class="ticket-end" ref={end} />
      <div class="buttons task-toolbar">
        <button type="button" class="primary" disabled={isBusy} onClick={() => runCheck(false)}>
          {check.isBusy ? messages.checking : messages.check}
        </button>
        <button
          type="button"
          disabled={hintsLeft === 0}
          onClick={() => hint.isBusy || hint.run({})}
        >
          {messages.hint(hintsLeft)}
        </button>
        <ConfirmButton
          label={text.giveUp}
          isDisabled={isBusy}
          title={text.confirmGiveUp}
          choices={[{ label: text.confirmGiveUpButton, onSelect: () => void giveUp.run({}) }]}
        >
          <p>{text.confirmGiveUpDetail}</p>
        </ConfirmButton>
      </div>
      {warning !== null && (
        <ConfirmDialog
          title={text.confirmTests}
          choices={[{ label: text.confirmTestsButton, onSelect: () => void runCheck(true) }]}
          onClose={() => setWarning(null)}
        >
          <p>{warning}</p>
        </ConfirmDialog>
      )}
    </article>
  );
}
