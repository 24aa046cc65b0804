import { describeEarlyRejoin } from '../cluster/stacks/pacemaker/early-rejoin.ts';
import type { ClusterState } from '../cluster/state.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { type CheckResult, isFailed } from './verdict.ts';

export const earlyRejoinMessage = defineMessages({
  'rejoin.expected': ({ node }: Strings<'node'>) => `${node} rejoins by itself after fencing`,
  'rejoin.failed': ({ node }: Strings<'node'>) => describeEarlyRejoin(node),
  'rejoin.stopped': ({ node }: Strings<'node'>) =>
    `${describeEarlyRejoin(node)} Then run "sudo systemctl start pacemaker" on ${node}.`,
});

/** Adds the cause to a failure that names a node on which Pacemaker is down after its fencing. */
export function explainEarlyRejoin(result: CheckResult, { machines }: ClusterState): CheckResult {
  if (!isFailed(result) || result.permanent) return result;
  const facts = Object.values(result.data).flat();
  const node = Object.values(machines).find(
    (machine) => machine.reachable && machine.hasRejoinedEarly && facts.includes(machine.name),
  )?.name;
  return node ? withRelated(result, earlyRejoinMessage('rejoin.stopped', { node })) : result;
}
