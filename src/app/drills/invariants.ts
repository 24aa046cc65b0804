import { type CheckSpec, evaluateCheck } from '../../course/checks/index.ts';
import { defineMessages, type Message } from '../../course/checks/messages.ts';
import {
  type FormattedVerdict,
  failed,
  formatVerdict,
  isPassed,
  passed,
  unknown,
  type Verdict,
} from '../../course/checks/verdict.ts';
import type { Session } from '../session/session.ts';

const message = defineMessages({
  'invariant.expected': ({ condition }: { condition: Message }, { format }) =>
    `Never: ${format(condition)}`,
  'invariant.held': ({ polls }: { polls: number }) =>
    `The cluster avoided the forbidden state during the drill: halab polled it ${polls} times, and no two consecutive polls showed that state.`,
});

/** Evaluates a drill's `never` checks on every poll. */
export interface InvariantMonitor {
  /**
   * A session whose observations are evaluated. It never waits for the cluster to become idle,
   * because violations happen during transitions.
   */
  readonly session: Session;
  /**
   * Collects the cluster state once and evaluates the `never` checks on it. Call this while nothing
   * else polls the cluster.
   */
  poll(): Promise<void>;
  /**
   * Returns one verdict per `never` check. A verdict fails if the forbidden condition held in two
   * consecutive polls.
   */
  getVerdicts(): readonly FormattedVerdict[];
}

/**
 * Creates a monitor that detects forbidden cluster states during a drill, such as one service
 * running on two nodes. The drill lists the forbidden states under the key `never`. If the list is
 * empty, the monitor does nothing.
 *
 * The monitor reports a forbidden state only if two consecutive polls show that state. One poll is
 * not enough, because the nodes respond seconds apart. A service that moves during a poll can
 * appear to run on both nodes.
 */
export function createInvariantMonitor(
  session: Session,
  never: readonly CheckSpec[],
): InvariantMonitor {
  if (never.length === 0) return { session, poll: async () => {}, getVerdicts: () => [] };
  let pollCount = 0;
  /** Each check's last verdict and its number of consecutive passes. An entry is final at two. */
  const history = new Map<CheckSpec, { readonly verdict: Verdict; readonly times: number }>();
  /** The checks whose command finished in time at least once. */
  const completed = new Set<CheckSpec>();
  const observe: Session['observe'] = async (options = {}) => {
    const checks = [...(options.checks ?? []), ...never];
    const state = await session.observe({ ...options, checks });
    pollCount += 1;
    for (const check of never) {
      const times = history.get(check)?.times ?? 0;
      if (times === 2) continue;
      const verdict = evaluateCheck(check, state, session.lab.machines);
      history.set(check, { verdict, times: isPassed(verdict) ? times + 1 : 0 });
      if (verdict.code !== 'command.timed-out') completed.add(check);
    }
    return state;
  };
  return {
    session: { ...session, observe, waitForIdle: async () => {} },
    async poll() {
      // A full poll takes CPU time from the node that is taking over, and lengthens the measured
      // outage.
      await observe({ brief: true, commandsOnly: never.every((check) => 'command' in check) });
    },
    getVerdicts: () =>
      [...history].map(([check, { verdict, times }]) => {
        const held = completed.has(check)
          ? passed(message('invariant.held', { polls: pollCount }))
          : unknown(verdict);
        const expected = message('invariant.expected', { condition: verdict.expected });
        const finding = times < 2 ? held : failed(verdict);
        return formatVerdict({ ...finding, expected }, session.lab.state.name);
      }),
  };
}
