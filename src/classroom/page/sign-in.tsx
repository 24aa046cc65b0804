import { useEffect, useState } from 'preact/hooks';
import type { SignInOptions, SignInRequest, SignInResponse } from '../protocol.ts';
import { readForm, useHubRequest } from './hub.ts';
import { ErrorText } from './notices.tsx';

/** The key in localStorage of the path of the desk that this browser has used last. */
export const DESK_PATH_KEY = 'halab-desk-path';

const REFUSED_LINK = 'This link is wrong, or has been replaced. Enter the class code instead.';

/** Lets a learner join or return. The links of the board and the projector lead straight on. */
export function SignIn() {
  const [link] = useState(() => new URLSearchParams(location.hash.slice(1)));
  const joinToken = link.get('join');
  const [options, setOptions] = useState<SignInOptions | null>(null);
  const { error, post } = useHubRequest();
  const signIn = async (request: SignInRequest): Promise<void> => {
    const response = await post<SignInResponse>('/api/sign-in', request);
    if (response !== null) location.replace(response.path);
  };
  const followLink = async (): Promise<void> => {
    setOptions(await post<SignInOptions>('/api/sign-in/options', { joinToken }));
    const instructorToken = link.get('instructor');
    if (instructorToken !== null) await signIn({ instructorToken });
    const projectorToken = link.get('projector');
    if (projectorToken !== null) await signIn({ projectorToken });
  };
  useEffect(() => {
    // Opening another link in this tab changes only the fragment.
    addEventListener('hashchange', () => location.reload());
    void followLink();
  }, []);
  const isLinkRefused = joinToken !== null && options?.acceptsCodes && !options.isLinkValid;
  const deskPath = localStorage.getItem(DESK_PATH_KEY);
  return (
    <main class="card">
      <h1>{options?.courseTitle ?? 'halab classroom'}</h1>
      {deskPath !== null && (
        <p>
          You have joined in this browser before. <a href={deskPath}>Continue at your seat.</a>
        </p>
      )}
      {options?.hasOidc && (
        <p>
          <a href="/oidc/start">Sign in with your organisation's account</a>
        </p>
      )}
      <ErrorText text={error ?? (isLinkRefused ? REFUSED_LINK : null)} />
      {options?.acceptsCodes && (
        <CodeForms joinToken={isLinkRefused ? null : joinToken} signIn={signIn} />
      )}
    </main>
  );
}

interface CodeFormsProps {
  /** The secret of the join link, which replaces the class code. */
  readonly joinToken: string | null;
  signIn(request: SignInRequest): void;
}

const CodeForms = ({ joinToken, signIn }: CodeFormsProps) => (
  <>
    <form
      onSubmit={(event) => {
        const read = readForm(event);
        signIn({
          name: read('name'),
          ...(joinToken === null ? { joinCode: read('code') } : { joinToken }),
        });
      }}
    >
      {joinToken === null && (
        <label>
          Class code
          <input name="code" autocomplete="off" required />
        </label>
      )}
      <label>
        Your name
        <input name="name" maxLength={60} autocomplete="name" required />
      </label>
      <button type="submit" class="primary">
        Join the class
      </button>
    </form>
    <details>
      <summary>I already have a seat</summary>
      <form onSubmit={(event) => signIn({ returnCode: readForm(event)('code') })}>
        <label>
          Your personal code
          <input name="code" autocomplete="off" required />
        </label>
        <button type="submit">Return to my seat</button>
      </form>
      <p class="muted">Your desk shows this code. The instructor can also look it up.</p>
    </details>
  </>
);
