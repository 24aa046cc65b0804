import type { ClusterState } from '../../../cluster/state.ts';
import { usageError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { loadShellScript } from '../../../util/shell-script.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

export const slowStop = {
  name: 'slow-stop',
  description: 'Makes the stop operation of a running resource hang for ten minutes.',
  expectation:
    'When the cluster tries to move the resource, the stop operation times out and fails. The cluster then fences the node. If fencing is disabled, the resource is blocked instead and cannot start anywhere.',
  durationSeconds: 600,
  prepare: async ({ labName, machine, observe }) => ({
    agent: findAgentPath(labName, await observe(), machine),
  }),
  ...defineGuestFault('slow-stop', {
    buildInject: () => loadShellScript('trial/faults/scripts/slow-stop.sh'),
    revert: 'while umount "$agent" 2>/dev/null; do :; done',
  }),
  // The effect only appears when the resource is next stopped.
  expectedOutcomes: [],
} as const satisfies FaultKind;

/**
 * Finds the first OCF resource that runs on the named machine, and returns the path of its resource
 * agent, such as /usr/lib/ocf/resource.d/heartbeat/IPaddr2.
 * @throws HalabError (exit code 2) if the machine runs no OCF resource.
 */
function findAgentPath(labName: string, state: ClusterState, name: string): string {
  const machine = state.machines[name];
  const running =
    machine?.reachable === true
      ? machine.pacemaker?.resources.find(
          ({ agent, nodes }) => agent.startsWith('ocf:') && nodes.includes(name),
        )
      : undefined;
  if (running === undefined) {
    throw usageError(
      `${name} runs no resource with an OCF agent, so there is no stop operation to slow down.`,
      `See where the resources run: ${halabCommand(labName, 'watch --once')}`,
    );
  }
  const [, provider = '', type = ''] = running.agent.split(':');
  return `/usr/lib/ocf/resource.d/${provider}/${type}`;
}
