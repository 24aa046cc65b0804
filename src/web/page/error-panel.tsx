import { messages } from '../../app/live/messages.ts';
import type { ErrorView } from '../protocol.ts';
import { useAction } from './actions.ts';
import { StatusIcon } from './status-icon.tsx';

/**
 * Shows an error with its reason and the suggested next step. If the error has exit code 3, the
 * panel also shows a button that starts the VMs. That exit code means a problem with the lab, for
 * example that its VMs are stopped. Set `offersStart` to false to leave the button out.
 */
export function ErrorPanel({
  error,
  isBusy,
  offersStart = true,
}: {
  error: ErrorView;
  isBusy: boolean;
  offersStart?: boolean;
}) {
  const { message, reason, next, exitCode } = error;
  return (
    <div class="error-panel" role="alert">
      <p>
        <StatusIcon name={exitCode === 130 ? 'open' : 'warning'} />
        <strong>{message}</strong>
      </p>
      {reason !== null && <p class="reason">{reason}</p>}
      {next !== null && <p>{messages.next(next)}</p>}
      {offersStart && exitCode === 3 && error !== messages.noResponse && (
        <StartLabButton isBusy={isBusy} />
      )}
    </div>
  );
}

/** Renders the "Start the machines" button. Shows an error if the machines fail to start. */
export function StartLabButton({ isBusy }: { isBusy: boolean }) {
  const { error, run } = useAction('up');
  return (
    <>
      <button type="button" class="primary" disabled={isBusy} onClick={() => run({})}>
        {messages.startMachines}
      </button>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
    </>
  );
}
