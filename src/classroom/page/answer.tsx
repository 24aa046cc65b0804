import { useState } from 'preact/hooks';
import { Prose } from '../../web/page/prose.tsx';
import { useHubRequest } from './hub.ts';
import { ErrorText } from './notices.tsx';

/** Shows the cause and the repair of a seat's incident, or of the class's if `seat` is null. */
export function Answer({ seat }: { seat: string | null }) {
  const [answer, setAnswer] = useState<{ markdown: string } | null>(null);
  const { error, post } = useHubRequest();
  return (
    <details
      class="answer"
      onToggle={async ({ currentTarget }) =>
        setAnswer(currentTarget.open ? await post('api/answer', { seat }) : null)
      }
    >
      <summary>The answer to the incident</summary>
      <ErrorText text={error} />
      {answer !== null && <Prose markdown={answer.markdown} />}
    </details>
  );
}
