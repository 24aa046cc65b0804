import * as z from 'zod';
import { getActiveNodes } from '../cluster/stacks/heartbeat/status.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { nodesOrAllSchema } from './machine-selector.ts';
import { hasSameNames, requireMachine, resolveNodeNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { failed, isCheckResult, passed } from './verdict.ts';

const message = defineMessages({
  'heartbeat-members.expected': ({ nodes }: { nodes: string[] }) =>
    `Heartbeat on ${formatList(nodes)} reports ${nodes.length === 1 ? 'only that node' : nodes.length === 2 ? 'both nodes' : 'all these nodes'} as active`,
  'heartbeat-members.ok': ({ nodes }: { nodes: string[] }) =>
    `cl_status reports ${formatList(nodes)} as active.`,
  'heartbeat-members.not-running': ({ node }: Strings<'node'>) =>
    `Heartbeat is not running on ${node}. Run "sudo journalctl -u heartbeat -n 20" there to see why.`,
  'heartbeat-members.corosync-running': ({ node }: Strings<'node'>) =>
    `Corosync is running on ${node}, but Heartbeat should be the only cluster stack there.`,
  'heartbeat-members.starting': ({ node }: Strings<'node'>) =>
    `Heartbeat on ${node} has not detected any node yet. At startup, Heartbeat waits for the other node until the "initdead" timeout in ha.cf expires.`,
  'heartbeat-members.wrong-members': ({
    node,
    active,
    wanted: expectedNodes,
  }: {
    node: string;
    active: readonly string[];
    wanted: readonly string[];
  }) =>
    `Heartbeat on ${node} reports ${active.length === 0 ? 'no node' : formatList(active)} as active, but it should report exactly ${formatList(expectedNodes)}.`,
});

/** Checks that Heartbeat on each node reports exactly these nodes as active, without Corosync. */
export const heartbeatMembersCheck = defineCheck(z.strictObject({ nodes: nodesOrAllSchema }), {
  describe: ({ nodes }, machines) =>
    message('heartbeat-members.expected', { nodes: resolveNodeNames(nodes, machines) }),
  evaluate(spec, { state, machines }) {
    const nodes = resolveNodeNames(spec.nodes, machines);
    for (const node of nodes) {
      const machine = requireMachine(state, node);
      if (isCheckResult(machine)) return machine;
      const { units, heartbeat } = machine;
      if (units['heartbeat.service']?.active !== 'active')
        return failed(message('heartbeat-members.not-running', { node }));
      if (units['corosync.service']?.active === 'active')
        return failed(message('heartbeat-members.corosync-running', { node }));
      if ((heartbeat?.status ?? null) === null)
        return failed(message('heartbeat-members.starting', { node }));
      const active = getActiveNodes(heartbeat);
      if (!hasSameNames(active, nodes))
        return failed(message('heartbeat-members.wrong-members', { node, active, wanted: nodes }));
    }
    return passed(message('heartbeat-members.ok', { nodes }));
  },
});
