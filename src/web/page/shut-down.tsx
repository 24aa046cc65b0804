import { useState } from 'preact/hooks';
import { messages } from '../../app/live/messages.ts';
import { useAction } from './actions.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';

/** Renders the button that shuts the VMs down. The user is asked to confirm first. */
export function ShutDownButton({ isBusy }: { isBusy: boolean }) {
  const { error, run } = useAction('down');
  const [isConfirming, setConfirming] = useState(false);
  return (
    <>
      <button
        type="button"
        class="link-button"
        disabled={isBusy}
        onClick={() => setConfirming(true)}
      >
        {messages.shutDown}
      </button>
      {error !== null && <ErrorPanel error={error} isBusy={isBusy} />}
      {isConfirming && (
        <ConfirmDialog
          title={messages.confirmShutDown}
          choices={[{ label: messages.confirmShutDownButton, onSelect: () => void run({}) }]}
          onClose={() => setConfirming(false)}
        >
          <p>{messages.confirmShutDownDetail}</p>
        </ConfirmDialog>
      )}
    </>
  );
}
