import { messages } from '../../app/live/messages.ts';
import { useAction } from './actions.ts';
import { ConfirmButton } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';

/** Renders the button that shuts the VMs down. The user is asked to confirm first. */
export function ShutDownButton({ isBusy }: { isBusy: boolean }) {
  const { error, run } = useAction('down');
  return (
    <>
      <ConfirmButton
        label={messages.shutDown}
        isLink
        isDisabled={isBusy}
        title={messages.confirmShutDown}
        choices={[{ label: messages.confirmShutDownButton, onSelect: () => void run({}) }]}
      >
        <p>{messages.confirmShutDownDetail}</p>
      </ConfirmButton>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
    </>
  );
}
