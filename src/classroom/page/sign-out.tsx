import type { ComponentChildren } from 'preact';
import { ConfirmButton } from '../../web/page/confirm-dialog.tsx';
import { useHubRequest } from './hub.ts';
import { ErrorText } from './notices.tsx';
import { DESK_PATH_KEY } from './sign-in.tsx';

/** @param children Says how to sign in again. */
export function SignOutButton({ children }: { children: ComponentChildren }) {
  const { error, post } = useHubRequest();
  const signOut = async (): Promise<void> => {
    if ((await post('api/sign-out', {})) === null) return;
    localStorage.removeItem(DESK_PATH_KEY);
    location.replace('/');
  };
  return (
    <>
      <ConfirmButton
        label="Sign out"
        isLink
        title="Sign out in all browsers?"
        choices={[{ label: 'Sign out everywhere', onSelect: signOut }]}
      >
        <p>{children}</p>
      </ConfirmButton>
      <ErrorText text={error} />
    </>
  );
}
