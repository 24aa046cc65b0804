import { useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import { useDeed } from './deeds.ts';
import { Question } from './question.tsx';
import { Trouble } from './trouble.tsx';

/** Shuts the machines down, once it was told what that does. */
export function ShutDown({ isBusy }: { isBusy: boolean }) {
  const { error, run } = useDeed('down');
  const [isAsked, setAsked] = useState(false);
  return (
    <>
      <button type="button" class="quiet" disabled={isBusy} onClick={() => setAsked(true)}>
        {text.down}
      </button>
      {error !== null && <Trouble error={error} isBusy={isBusy} />}
      {isAsked && (
        <Question
          title={text.askDown}
          answers={[{ label: text.downIt, act: () => void run({}) }]}
          onClose={() => setAsked(false)}
        >
          <p>{text.askDownWhy}</p>
        </Question>
      )}
    </>
  );
}
