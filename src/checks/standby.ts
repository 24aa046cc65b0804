import * as z from 'zod';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import { nodesSchema } from './machine-selector.ts';
import { hasSameNames } from './machines.ts';
import { defineMessages } from './messages.ts';
import { misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  nodes: z.union([z.enum(['one', 'none']), nodesSchema]),
});

type Wanted = z.infer<typeof schema>['nodes'];

const formatStandbyNodes = (nodes: string[]): string =>
  nodes.length === 0
    ? 'No node is in standby'
    : `${formatList(nodes)} ${nodes.length === 1 ? 'is' : 'are'} in standby`;

function formatWanted(wanted: Wanted): string {
  if (wanted === 'one') return 'exactly one node';
  return wanted === 'none' ? 'no node' : `only ${formatList(wanted)}`;
}

const message = defineMessages({
  'standby.expected': ({ nodes }: z.infer<typeof schema>) => {
    if (nodes === 'one') return 'Exactly one node is in standby';
    if (nodes === 'none') return 'No node is in standby';
    return `Only ${formatList(nodes)} ${nodes.length === 1 ? 'is' : 'are'} in standby`;
  },
  'standby.ok': ({ nodes }: { nodes: string[] }) => `${formatStandbyNodes(nodes)}.`,
  'standby.wrong-nodes': ({ nodes, wanted }: { nodes: string[]; wanted: Wanted }) =>
    `${formatStandbyNodes(nodes)}, but ${formatWanted(wanted)} should be.`,
});

/** Checks which nodes are in standby: none, exactly one, or exactly the listed nodes. */
export const standbyCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('standby.expected', spec),
  evaluate({ nodes: wanted }, view) {
    const nodes = view.status.nodes.filter(({ standby }) => standby).map(({ name }) => name);
    const isMatch =
      wanted === 'one' ? nodes.length === 1 : hasSameNames(nodes, wanted === 'none' ? [] : wanted);
    return isMatch
      ? passed(message('standby.ok', { nodes }))
      : misconfigured(message('standby.wrong-nodes', { nodes, wanted }));
  },
});
