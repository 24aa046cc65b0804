import { useEffect, useRef, useState } from 'preact/hooks';
import type { LabView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import { formatDuration } from '../../util/time-format.ts';
import type { ActionView, IncidentsView } from '../protocol.ts';
import { ActionProgress } from './action-progress.tsx';
import { useAction } from './actions.ts';
import { isDown } from './diagram-layout.ts';
import { ErrorPanel, StartLabButton } from './error-panel.tsx';
import { IncidentResult } from './incident-result.tsx';
import { OpenIncident } from './open-incident.tsx';
import { ShutDownButton } from './shut-down.tsx';
import { TicketList } from './ticket-list.tsx';

interface IncidentPaneProps {
  readonly incidents: IncidentsView;
  readonly lab: LabView;
  readonly action: ActionView | null;
  /** The server's current time in milliseconds. */
  readonly nowMs: number;
}

/**
 * Renders the pane that replaces the lesson pane in a lab for incidents. It shows the list of
 * tickets, the open incident or its result.
 */
export function IncidentPane({ incidents, lab, action, nowMs }: IncidentPaneProps) {
  const { tickets, attempt } = incidents;
  const [isListOpen, setListOpen] = useState(false);
  const start = useAction('incident-start');
  const isPreparing = start.isBusy || action?.name === 'incident-start';
  const shown = isListOpen || isPreparing ? null : attempt;
  const isBusy = action !== null;
  const isOpen = attempt?.result === null;
  const error = start.error ?? incidents.error;
  const pane = useRef<HTMLElement>(null);
  useEffect(() => setListOpen(false), [attempt?.startedAt]);
  useEffect(() => {
    pane.current?.scrollTo(0, 0);
    // The button that had the focus is gone. Keep the keyboard user's place in this pane.
    if (document.activeElement === document.body && (start.isBusy || attempt?.result != null))
      pane.current?.focus({ preventScroll: true });
  }, [shown?.startedAt, isOpen, isPreparing]);
  return (
    <main id="lesson" class="lesson incident" tabIndex={-1} ref={pane}>
      <header>
        <button
          type="button"
          aria-expanded={shown === null && !isPreparing}
          disabled={attempt === null || isPreparing}
          onClick={() => setListOpen(!isListOpen)}
        >
          {messages.incidents.tickets}
        </button>
        <span>
          {isOpen && (
            <>
              {messages.incidents.elapsed}{' '}
              <time>{formatDuration((nowMs - Date.parse(attempt.startedAt)) / 1000)}</time>
            </>
          )}
        </span>
        {lab.machines.some((machine) => machine.power !== null && !isDown(machine)) && (
          <ShutDownButton isBusy={isBusy} />
        )}
      </header>
      {action !== null && <ActionProgress action={action} nowMs={nowMs} />}
      {shown !== null && lab.machines.some(isDown) && (
        <div class="note">
          <p>{lab.machines.every(isDown) ? messages.allOff : messages.incidents.someOff}</p>
          <StartLabButton isBusy={isBusy} />
        </div>
      )}
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} offersStart={false} />}
      {isPreparing && <p>{messages.incidents.preparing}</p>}
      {!isPreparing && shown === null && (
        <TicketList tickets={tickets} hasOpenAttempt={isOpen} isBusy={isBusy} onStart={start.run} />
      )}
      {/* It stays mounted behind the list, so that a running check can still deliver its result. */}
      {isOpen && (
        <OpenIncident
          key={attempt.startedAt}
          attempt={attempt}
          isHidden={shown === null}
          isBusy={isBusy}
          onNeedsAttention={() => setListOpen(false)}
        />
      )}
      {shown?.result != null && (
        <IncidentResult
          title={shown.title}
          result={shown.result}
          onNext={() => setListOpen(true)}
        />
      )}
    </main>
  );
}
