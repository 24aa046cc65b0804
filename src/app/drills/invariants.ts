import { type CheckSpec, evaluateCheck } from '../../checks/index.ts';
import { defineMessages, type Message } from '../../checks/messages.ts';
import {
  type FormattedVerdict,
  failed,
  formatVerdict,
  isPassed,
  passed,
  type Verdict,
} from '../../checks/verdict.ts';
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
  /**
   * Each check's last verdict, its number of consecutive passes, and the number of polls that
   * decided it. An unknown verdict changes neither number. An entry is final at two passes.
   */
  const history = new Map<CheckSpec, { verdict: Verdict; times: number; polls: number }>();
  const observe: Session['observe'] = async (options = {}) => {
    const checks = [...(options.checks ?? []), ...never];
    const state = await session.observe({ ...options, checks });
    for (const check of never) {
      const { times = 0, polls = 0 } = history.get(check) ?? {};
      if (times === 2) continue;
      const verdict = evaluateCheck(check, state, session.lab.machines);
      if (verdict.status === 'unknown') history.set(check, { verdict, times, polls });
      else
        history.set(check, { verdict, times: isPassed(verdict) ? times + 1 : 0, polls: polls + 1 });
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
      [...history.values()].map(({ verdict, times, polls }) => {
        const isOpen = verdict.status === 'unknown' && (polls === 0 || times === 1);
        const held = isOpen ? verdict : passed(message('invariant.held', { polls }));
        const expected = message('invariant.expected', { condition: verdict.expected });
        const finding = times < 2 ? held : failed(verdict);
        return formatVerdict({ ...finding, expected }, session.lab.state.name);
      }),
  };
}
