import * as z from 'zod';
import type { CorosyncMember } from '../cluster/pacemaker-state.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { nodesOrAllSchema } from './machine-selector.ts';
import { requireMachines, resolveNodeNames } from './machines.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { type CheckResult, failed, isCheckResult, passed, unknown } from './verdict.ts';

const schema = z.strictObject({
  nodes: nodesOrAllSchema,
  quorate: z.boolean(),
});

type Membership = { nodes: string[]; quorate: boolean };

const formatQuorum = (quorate: boolean): string => (quorate ? 'with quorum' : 'without quorum');

const message = defineMessages({
  'membership.expected': ({ nodes, quorate }: Membership) =>
    `Corosync on ${formatList(nodes)} sees exactly ${formatList(nodes)}, ${formatQuorum(quorate)}`,
  'membership.ok': ({ nodes, quorate }: Membership) =>
    `Corosync on ${formatList(nodes)} sees ${formatList(nodes)}, ${formatQuorum(quorate)}.`,
  'membership.members-missing': ({
    node,
    members,
    missing: missingNodes,
  }: {
    node: string;
    members: string[];
    missing: string[];
  }) =>
    `Corosync on ${node} sees only ${formatList(members)}. Check that Corosync is running on ${formatList(missingNodes)} with the same corosync.conf, and that the link is up.`,
  'membership.extra-members': ({ node, extra: extraNodes }: { node: string; extra: string[] }) =>
    `Corosync on ${node} also sees ${formatList(extraNodes)}, which should not be in the membership.`,
  'membership.wrong-quorum': ({
    node,
    quorate,
    totalVotes,
    expectedVotes,
  }: {
    node: string;
    quorate: boolean;
    totalVotes: number;
    expectedVotes: number;
  }) =>
    `Corosync on ${node} has ${quorate ? 'quorum' : 'no quorum'} (${totalVotes} of ${expectedVotes} votes), but it should ${quorate ? 'not ' : ''}have quorum.`,
  'membership.wait-for-all': () =>
    'Corosync withholds quorum until it has seen all nodes at least once (wait_for_all).',
  'membership.not-responding': ({ node, error }: { node: string; error: string | null }) =>
    `Corosync on ${node} is running but not responding${error === null ? '' : `: ${error}`}.`,
  'membership.not-running': ({ node, unitState }: Strings<'node'> & { unitState: string | null }) =>
    `Corosync is not running on ${node}${unitState === null ? '' : ` (corosync.service is ${unitState})`}.`,
});

/**
 * Checks that Corosync on each node reports exactly the given nodes as members, and whether they
 * have quorum (corosync-quorumtool(8)).
 */
export const membershipCheck = defineCheck(schema, {
  describe: ({ nodes, quorate }, machines) =>
    message('membership.expected', { nodes: resolveNodeNames(nodes, machines), quorate }),
  needsMembership: true,
  evaluate(spec, { state, machines }) {
    const nodes = resolveNodeNames(spec.nodes, machines);
    const nodeStates = requireMachines(state, nodes);
    if (isCheckResult(nodeStates)) return nodeStates;
    for (const machine of nodeStates) {
      const { name: node, corosync } = machine;
      if (corosync === null) return explainMissingMembership(machine);
      const members = corosync.members.map((member) => resolveMemberName(member, machines));
      const missing = nodes.filter((name) => !members.includes(name));
      if (missing.length > 0)
        return failed(message('membership.members-missing', { node, members, missing }));
      const extra = members.filter((name) => !nodes.includes(name));
      if (extra.length > 0) return failed(message('membership.extra-members', { node, extra }));
      const { quorate, totalVotes, expectedVotes, flags } = corosync;
      if (quorate !== spec.quorate) {
        return withRelated(
          failed(message('membership.wrong-quorum', { node, quorate, totalVotes, expectedVotes })),
          !quorate && flags.includes('WaitForAll') ? message('membership.wait-for-all') : null,
        );
      }
    }
    return passed(message('membership.ok', { nodes, quorate: spec.quorate }));
  },
});

/**
 * Explains why a node reported no Corosync membership. The result has the status "failed" if
 * Corosync is not running, and "unknown" if it is running but did not respond.
 */
export function explainMissingMembership({
  name: node,
  units,
  problems,
}: ReachableMachine): CheckResult {
  const unitState = units['corosync.service']?.active ?? null;
  if (unitState !== 'active') return failed(message('membership.not-running', { node, unitState }));
  const error = problems.find(({ part }) => part === 'corosync')?.message ?? null;
  return unknown(message('membership.not-responding', { node, error }));
}

/**
 * Converts the name of a Corosync member to the name of a lab machine, such as "node1".
 * corosync-quorumtool prints a member's name as either a host name or an IP address. Returns that
 * host name or address if no machine matches.
 */
function resolveMemberName(member: CorosyncMember, machines: readonly Machine[]): string {
  const host = member.name.replace(/\s*\(local\)$/, '');
  return (
    machines.find(
      ({ links, name }) => links.some(({ ip }) => ip === host) || name === host.split('.')[0],
    )?.name ?? host
  );
}
