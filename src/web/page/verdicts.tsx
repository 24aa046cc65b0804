import type { FormattedVerdict, VerdictStatus } from '../../checks/verdict.ts';
import { StatusIcon } from './status-icon.tsx';

/** The icon for each verdict status. */
export const VERDICT_ICONS = { passed: 'good', failed: 'bad', unknown: 'unknown' } as const;

/** The text that screen readers get in place of the icon. */
const spokenMarks: Record<VerdictStatus, string> = { passed: '✓ ', failed: '✗ ', unknown: '? ' };

/**
 * Renders a list of check results. If a check failed or could not be evaluated, its entry also
 * shows what halab observed on the VMs.
 */
export function Verdicts({ verdicts }: { verdicts: readonly FormattedVerdict[] }) {
  return (
    <ul class="verdicts">
      {verdicts.map(({ status, expectation, evidence }) => (
        <li key={expectation} class={status}>
          <StatusIcon name={VERDICT_ICONS[status]} />
          <div>
            <span class="visually-hidden">{spokenMarks[status]}</span>
            {expectation}
            {status !== 'passed' && <p class="muted">{evidence}</p>}
          </div>
        </li>
      ))}
    </ul>
  );
}
