import type { Verdict } from '../../course/checks/verdict.ts';
import { Sign } from './sign.tsx';

/** What was expected, and what was seen where it is otherwise. */
export function Verdicts({ verdicts }: { verdicts: readonly Verdict[] }) {
  return (
    <ul class="verdicts">
      {verdicts.map(({ passed, expectation, evidence }) => (
        <li key={expectation} class={passed ? 'passed' : 'failed'}>
          <Sign name={passed ? 'good' : 'bad'} />
          <div>
            <span class="unseen">{passed ? '✓ ' : '✗ '}</span>
            {expectation}
            {!passed && <p class="aside">{evidence}</p>}
          </div>
        </li>
      ))}
    </ul>
  );
}
