import { type CheckSpec, judge } from '../../course/checks/index.ts';
import type { Verdict } from '../../course/checks/verdict.ts';
import type { Session } from '../session/session.ts';

/** Looks that are also judged by what must never be so. */
export interface Vigil {
  /** Its looks are judged, and it waits for no rest: a cluster at work is the one to look at. */
  readonly session: Session;
  /** One look for its own sake, for who has nothing else to look for. */
  look(): Promise<void>;
  /** A verdict on each check: it passes when the check itself has passed at no two looks in a row. */
  verdicts(): readonly Verdict[];
}

/**
 * Judges each look by checks that must never pass; without any, nothing is asked. It takes two looks in a row: in one, the nodes
 * answer up to some seconds apart, so that a service which moves meanwhile is seen on both.
 */
export function keepVigil(session: Session, never: readonly CheckSpec[]): Vigil {
  if (never.length === 0) return { session, look: async () => {}, verdicts: () => [] };
  let looks = 0;
  /** The last verdict on each check and how often it has passed in a row, up to the second time. */
  const seen = new Map<CheckSpec, { readonly verdict: Verdict; readonly times: number }>();
  const observe: Session['observe'] = async (options = {}) => {
    const checks = [...(options.checks ?? []), ...never];
    const state = await session.observe({ ...options, checks });
    looks += 1;
    for (const check of never) {
      const times = seen.get(check)?.times ?? 0;
      if (times === 2) continue;
      const verdict = judge(check, state, session.lab.machines);
      seen.set(check, { verdict, times: verdict.passed ? times + 1 : 0 });
    }
    return state;
  };
  return {
    session: { ...session, observe, untilRest: async () => {} },
    async look() {
      // A whole look takes the processor from a node that is taking over, and lengthens the outage that is measured.
      await observe({ brief: true, answersOnly: never.every((check) => 'answer' in check) });
    },
    verdicts: () =>
      [...seen.values()].map(({ verdict: { expectation, evidence }, times }) => ({
        passed: times < 2,
        expectation: `Never: ${expectation}`,
        evidence: times < 2 ? `It was so at no two of ${looks} looks in a row.` : evidence,
      })),
  };
}
