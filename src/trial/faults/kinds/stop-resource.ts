import { findAgent } from '../../../checks/agents/index.ts';
import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { runGuestScript } from '../guest-script.ts';
import type { FaultContext, FaultKind } from '../kind.ts';

export const stopResource = {
  name: 'stop-resource',
  description: 'Stops a resource without telling the cluster.',
  expectation:
    "The resource's next monitor operation fails, and the cluster restarts or moves the resource.",
  drillsOnly: true,
  parameters: {
    agent: { description: "the full name of the resource's agent" },
    with: { description: "the resource's parameters, as JSON" },
  },
  durationSeconds: null,
  describe: (machine, { agent = '' }) => ({
    inProgress: `Stopping ${agent} on ${machine} without telling the cluster`,
    completed: `${agent} was stopped on ${machine} without telling the cluster.`,
  }),
  inject: killResource,
  // The cluster recovers the resource, which is the point of the drill.
  revert: async () => {},
  expectedOutcomes: [],
} as const satisfies FaultKind;

/**
 * Stops a cluster resource on a machine without telling the cluster, by killing its processes or
 * removing its IP address.
 * @throws HalabError if halab has no kill script for this resource agent, or if the script fails.
 */
async function killResource(fault: FaultContext): Promise<void> {
  const { agent = '', with: parametersJson = '{}' } = fault.parameters;
  const script = findAgent(agent)?.buildKillScript?.(JSON.parse(parametersJson));
  if (script === undefined)
    throw new HalabError(`A drill cannot stop a resource that uses the resource agent ${agent}.`, {
      next: halabCommand(null, 'lesson lint'),
    });
  await runGuestScript(fault, script, {
    message: `The resource could not be stopped on ${fault.machine}.`,
    next: halabCommand(fault.labName, 'status'),
  });
}
