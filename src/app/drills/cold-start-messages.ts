import { defineMessages, type Message, type Strings } from '../../checks/messages.ts';
import { formatList } from '../../util/format-list.ts';

type Nodes = { nodes: readonly string[] };

/** Creates the messages of a cold-start trial. */
export const message = defineMessages({
  'cold-start.expected-completion': () => 'halab can complete the trial',
  'cold-start.expected-start': () => 'The cluster starts from its disks',
  'cold-start.expected-check': ({ check }: { check: Message }, { format }) =>
    `After the boot: ${format(check)}`,
  'cold-start.expected-service': ({ nodes }: Nodes) => `The service works on ${nodes.join(' or ')}`,
  'cold-start.problem': ({ text }: Strings<'text'>) => text,
  'cold-start.not-booted': () => 'A machine did not finish booting.',
  'cold-start.served': ({ client }: Strings<'client'>) => `A request from ${client} succeeded.`,
  'cold-start.not-served': ({ client, node, error }: Strings<'client' | 'node' | 'error'>) =>
    `${node} runs the service, but requests from ${client} fail (${error}).`,
  'cold-start.active': ({ node }: Strings<'node'>) => `The active node is ${node}.`,
  'cold-start.no-takeover': ({ nodes }: Nodes) =>
    `halab told ${formatList(nodes)} to give up the service, but no other node took it over.`,
});
