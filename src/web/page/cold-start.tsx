import type { ColdStartFailure } from '../../app/drills/result.ts';
import { messages } from '../../app/live/messages.ts';
import { useAction } from './actions.ts';
import { ErrorPanel } from './error-panel.tsx';

/** Shows the log lines of a failed cold start. */
export function ColdStartEvidence({ logs }: Pick<ColdStartFailure, 'logs'>) {
  return (
    <>
      {logs.map(({ machine, text }) => (
        <details key={machine} class="journal" open>
          <summary>{messages.coldStart.journal(machine)}</summary>
          <pre>{text}</pre>
        </details>
      ))}
    </>
  );
}

/** Offers to restore the state in which the last cold start failed. */
export function InspectionOffer() {
  return (
    <>
      <p>{messages.coldStart.kept}</p>
      <InspectionButton isInspecting={true} />
    </>
  );
}

/** Warns that the machines show a failed cold start, and offers the way back. */
export function InspectionBanner() {
  return (
    <div class="inspection" role="status">
      <p>{messages.coldStart.inspecting}</p>
      <InspectionButton isInspecting={false} />
    </div>
  );
}

/** `isInspecting` is the state that a click requests. */
function InspectionButton({ isInspecting }: { isInspecting: boolean }) {
  const { error, run, isBusy } = useAction('inspect');
  return (
    <>
      <button type="button" disabled={isBusy} onClick={() => run({ isInspecting })}>
        {isInspecting ? messages.coldStart.inspect : messages.coldStart.returnToWork}
      </button>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
    </>
  );
}
