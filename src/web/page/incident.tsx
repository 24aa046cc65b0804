import { useEffect, useRef, useState } from 'preact/hooks';
import { examMessages } from '../../app/exams/messages.ts';
import type { LabView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import { formatDuration } from '../../util/time-format.ts';
import type { Actions, ActionView, IncidentsView } from '../protocol.ts';
import { ActionProgress } from './action-progress.tsx';
import { useAction } from './actions.ts';
import { isDown } from './diagram-layout.ts';
import { ErrorPanel } from './error-panel.tsx';
import { Exam } from './exam.tsx';
import { ExamList } from './exam-list.tsx';
import { IncidentResult } from './incident-result.tsx';
import { OpenIncident } from './open-incident.tsx';
import { PowerNote } from './power-note.tsx';
import { ShutDownButton } from './shut-down.tsx';
import { TicketList } from './ticket-list.tsx';

interface IncidentPaneProps {
  readonly incidents: IncidentsView;
  readonly lab: LabView;
  readonly action: ActionView | null;
  /** The server's current time in milliseconds. */
  readonly nowMs: number;
  /** False if the learner cannot start incidents and exams. */
  readonly offersList: boolean;
}

/**
 * Renders the pane that replaces the lesson pane in a lab for incidents. It shows the list of
 * tickets and exams, the current incident or the current exam.
 */
export function IncidentPane({ incidents, lab, action, nowMs, offersList }: IncidentPaneProps) {
  const { attempt } = incidents;
  // Starting an exam removes the attempt, so an attempt is always newer than the exam.
  const exam = attempt === null ? incidents.exam : null;
  const [isListOpen, setListOpen] = useState(false);
  const { startIncident, startExam, preparingText, startError } = useStartActions(action);
  const isPreparing = preparingText !== null;
  const hasCurrent = (attempt ?? exam) !== null;
  const isCurrentShown = hasCurrent && !isListOpen && !isPreparing;
  const isBusy = action !== null;
  const isOpen = attempt?.result === null;
  const error = startError ?? incidents.error;
  const pane = useRef<HTMLElement>(null);
  const pageKey = [attempt?.startedAt, isOpen, exam?.phase].join();
  useEffect(() => setListOpen(false), [attempt?.startedAt, exam?.phase]);
  useEffect(() => {
    pane.current?.scrollTo(0, 0);
    // The button that had the focus is gone. Keep the keyboard user's place in this pane.
    if (document.activeElement === document.body && (isBusy || isPreparing || hasEnded(incidents)))
      pane.current?.focus({ preventScroll: true });
  }, [pageKey, isCurrentShown, isPreparing]);
  return (
    <main id="lesson" class="lesson incident" tabIndex={-1} ref={pane}>
      <header>
        {offersList && (
          <button
            type="button"
            aria-expanded={!isCurrentShown && !isPreparing}
            disabled={!hasCurrent || isPreparing || (exam !== null && exam.phase !== 'finished')}
            onClick={() => setListOpen(!isListOpen)}
          >
            {messages.incidents.tickets}
          </button>
        )}
        <Clock attempt={attempt} exam={exam} nowMs={nowMs} />
        {lab.machines.some((machine) => machine.power !== null && !isDown(machine)) && (
          <ShutDownButton isBusy={isBusy} />
        )}
      </header>
      {action !== null && <ActionProgress action={action} nowMs={nowMs} />}
      {isCurrentShown && (attempt !== null || exam?.phase !== 'submitted') && (
        <PowerNote lab={lab} isBusy={isBusy} />
      )}
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} offersStart={false} />}
      {isPreparing && <p>{preparingText}</p>}
      {offersList && !isPreparing && !isCurrentShown && (
        <>
          <TicketList
            tickets={incidents.tickets}
            discardQuestion={incidents.discardQuestion}
            isBusy={isBusy}
            onStart={startIncident}
          />
          <ExamList exams={incidents.exams} isBusy={isBusy} onStart={startExam} />
        </>
      )}
      {/* It stays mounted behind the list, so that a running check can still deliver its result. */}
      {isOpen && (
        <OpenIncident
          key={attempt.startedAt}
          attempt={attempt}
          isHidden={!isCurrentShown}
          isBusy={isBusy}
          onNeedsAttention={() => setListOpen(false)}
        />
      )}
      {isCurrentShown && attempt?.result != null && (
        <IncidentResult
          title={attempt.title}
          result={attempt.result}
          onNext={offersList ? () => setListOpen(true) : null}
        />
      )}
      {isCurrentShown && exam !== null && <Exam exam={exam} isBusy={isBusy} nowMs={nowMs} />}
    </main>
  );
}

const hasEnded = ({ attempt, exam }: IncidentsView): boolean =>
  attempt === null ? exam?.phase === 'finished' : attempt.result !== null;

/** A hook for the two actions that replace the VMs. `preparingText` is null unless one is running. */
function useStartActions(action: ActionView | null) {
  const incident = useAction('incident-start');
  const exam = useAction('exam-start');
  let preparingText: string | null = null;
  if (incident.isBusy || action?.name === 'incident-start')
    preparingText = messages.incidents.preparing;
  if (exam.isBusy || action?.name === 'exam-start') preparingText = examMessages.preparing;
  return {
    startIncident(request: Actions['incident-start']['request']): void {
      exam.clear();
      void incident.run(request);
    },
    startExam(request: Actions['exam-start']['request']): void {
      incident.clear();
      void exam.run(request);
    },
    preparingText,
    startError: incident.error ?? exam.error,
  };
}

/** Shows how long an incident has been open, or how much time an exam has left. */
function Clock({
  attempt,
  exam,
  nowMs,
}: Pick<IncidentsView, 'attempt' | 'exam'> & { readonly nowMs: number }) {
  const render = (label: string, seconds: number) => (
    <span>
      {label} <time>{formatDuration(seconds)}</time>
    </span>
  );
  if (attempt?.result === null)
    return render(messages.incidents.elapsed, (nowMs - Date.parse(attempt.startedAt)) / 1000);
  if (exam?.phase === 'working')
    return render(examMessages.timeLeft, (Date.parse(exam.deadline) - nowMs) / 1000);
  if (exam?.phase === 'submitted') return render(examMessages.timeLeft, exam.remainingSeconds);
  return <span />;
}
