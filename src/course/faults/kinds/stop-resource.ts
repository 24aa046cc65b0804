import type { Shell } from '../../../lab/machine.ts';
import { HalabError } from '../../../util/errors.ts';
import { agentOf } from '../../agents/index.ts';
import type { FaultKind } from '../kind.ts';

export const stopResource = {
  name: 'stop-resource',
  does: "Takes a resource away behind the cluster's back.",
  expect: 'The next monitor of the resource fails, and the cluster starts it again or moves it.',
  onlyDrills: true,
  parameters: {
    agent: { is: 'full name of its agent' },
    with: { is: 'its parameters, as JSON' },
  },
  lasts: null,
  words: (machine, { agent = '' }) => ({
    doing: `Taking ${agent} away on ${machine}, behind the cluster's back`,
    done: `${agent} was taken away on ${machine}, behind the cluster's back.`,
  }),
  begin: ({ shell, machine, parameters: { agent = '', with: given = '{}' } }) =>
    takeAway(shell, machine, agent, JSON.parse(given)),
  // The cluster mends it: that is what the drill is about.
  undo: async () => {},
  foresees: [],
} as const satisfies FaultKind;

/**
 * Stops the processes, or removes the address, of a resource on a machine.
 * @throws HalabError when the agent is not known or the machine refuses.
 */
async function takeAway(
  shell: Shell,
  machine: string,
  agent: string,
  parameters: Readonly<Record<string, string>>,
): Promise<void> {
  const script = agentOf(agent)?.takeAway?.(parameters);
  if (script === undefined)
    throw new HalabError(`No drill knows how to stop ${agent}.`, { next: 'halab lesson lint' });
  const result = await shell.runAsRoot(machine, script);
  if (!result.reached || result.exitCode !== 0) {
    throw new HalabError(`The resource could not be stopped on ${machine}.`, {
      reason: result.stderr,
      next: 'halab status',
    });
  }
}
