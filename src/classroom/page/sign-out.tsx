import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { ConfirmDialog } from '../../web/page/confirm-dialog.tsx';
import { useHubRequest } from './hub.ts';
import { ErrorText } from './notices.tsx';
import { DESK_PATH_KEY } from './sign-in.tsx';

/** @param children Says how to sign in again. */
export function SignOutButton({ children }: { children: ComponentChildren }) {
  const [isConfirming, setConfirming] = useState(false);
  const { error, post } = useHubRequest();
  const signOut = async (): Promise<void> => {
    if ((await post('api/sign-out', {})) === null) return;
    localStorage.removeItem(DESK_PATH_KEY);
    location.replace('/');
  };
  return (
    <>
      <button type="button" class="link-button" onClick={() => setConfirming(true)}>
        Sign out
      </button>
      <ErrorText text={error} />
      {isConfirming && (
        <ConfirmDialog
          title="Sign out in all browsers?"
          choices={[{ label: 'Sign out everywhere', onSelect: signOut }]}
          onClose={() => setConfirming(false)}
        >
          <p>{children}</p>
        </ConfirmDialog>
      )}
    </>
  );
}
