import { defineMessages, type Message, type Strings } from '../checks/messages.ts';
import { formatList } from '../util/format-list.ts';

type Nodes = { nodes: readonly string[] };

/** Creates the messages of the trial runner and the judge. */
export const message = defineMessages({
  'trial.expected-completion': () => 'halab can complete the trial',
  'trial.expected-step': () => 'The cluster carries out each step',
  'trial.expected-settled': () => 'The cluster works and has settled',
  'trial.expected-service': ({ nodes }: Nodes) => `The service works on ${nodes.join(' or ')}`,
  'trial.expected-never': ({ condition }: { condition: Message }, { format }) =>
    `Never: ${format(condition)}`,
  'trial.problem': ({ text }: Strings<'text'>) => text,
  'trial.not-booted': ({ nodes }: Nodes) =>
    `${formatList(nodes)} did not finish booting, or refused SSH connections afterwards.`,
  'trial.went-down': ({ node }: Strings<'node'>) => `${node} has rebooted or lost power.`,
  'trial.fault-ended': ({ kind, machine }: Strings<'kind' | 'machine'>) =>
    `The fault "${kind}" on ${machine} ended too early, so the trial proves nothing.`,
  'trial.served': ({ client }: Strings<'client'>) => `A request from ${client} succeeded.`,
  'trial.not-served': ({ client, error }: Strings<'client' | 'error'>) =>
    `Requests from ${client} fail (${error}).`,
  'trial.no-service': () => 'No node runs the service.',
  'trial.active': ({ node }: Strings<'node'>) => `The active node is ${node}.`,
  'trial.no-takeover': ({ nodes }: Nodes) =>
    `halab told ${formatList(nodes)} to give up the service, but no other node took it over.`,
  'trial.stopped-holding': (
    { cause, heldSeconds }: { cause: Message; heldSeconds: number },
    { format },
  ) => `${format(cause)} The check should have kept passing, but it failed after ${heldSeconds} s.`,
  'trial.never-seen': ({ polls }: { polls: number }) =>
    `The cluster avoided the forbidden state during the drill: halab polled it ${polls} times, and no two consecutive polls showed that state.`,
  // The judge looks for the `subject` of a cause in the journal of its `node`.
  'trial.restart-loop': ({
    subject,
    node,
    count,
  }: Strings<'subject' | 'node'> & { count: number }) =>
    `${subject} has failed ${count} times on ${node}.`,
  'trial.failed-action': (data: Strings<'subject' | 'node' | 'operation' | 'reason'>) =>
    `The ${data.operation} of ${data.subject} failed on ${data.node} (${data.reason}).`,
  'trial.failed-script': ({ text }: Strings<'text' | 'subject' | 'node'>) => text,
  'trial.failed-unit': ({ subject, node }: Strings<'subject' | 'node'>) =>
    `${subject}.service has failed on ${node}.`,
  'trial.disabled-unit': ({ unit, node }: Strings<'unit' | 'node'>) =>
    `${unit} is not running on ${node}, and it is not enabled to start at boot.`,
  'trial.log-line': ({ line }: Strings<'line'>) => `The journal says: ${line}`,
});

/** Wraps a sentence from code that has no message codes. */
export const toProblem = (text: string): Message => message('trial.problem', { text });
