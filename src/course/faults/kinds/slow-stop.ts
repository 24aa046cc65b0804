import type { ClusterState } from '../../../cluster/state.ts';
import { usageError } from '../../../util/errors.ts';
import { inside } from '../inside.ts';
import type { FaultKind } from '../kind.ts';

export const slowStop = {
  name: 'slow-stop',
  does: 'Makes the stop operation of a running resource hang for ten minutes.',
  expect:
    'A move of the resource waits for the stop timeout, and the stop fails: blocked without fencing, the node fenced with it.',
  lasts: 600,
  prepare: async ({ machine, state }) => ({ agent: agentFile(state, machine) }),
  ...inside('slow-stop', {
    begin: `mkdir -p /var/lib/halab
cp "$agent" /var/lib/halab/agent
printf '#!/bin/sh\\n[ "$1" != stop ] || sleep 600\\nexec /var/lib/halab/agent "$@"\\n' > /var/lib/halab/slow
chmod 755 /var/lib/halab/slow
mount --bind /var/lib/halab/slow "$agent"`,
    end: 'while umount "$agent" 2>/dev/null; do :; done',
  }),
  // It shows at the next stop of the resource.
  foresees: [],
} as const satisfies FaultKind;

/** The file of the agent of a resource that runs on the machine: /usr/lib/ocf/resource.d/PROVIDER/TYPE. */
function agentFile(state: ClusterState, name: string): string {
  const machine = state.machines[name];
  const running =
    machine?.reachable === true
      ? machine.pacemaker?.resources.find(
          ({ agent, nodes }) => agent.startsWith('ocf:') && nodes.includes(name),
        )
      : undefined;
  if (running === undefined) {
    throw usageError(
      `${name} runs no resource with an OCF agent, so no stop can be slow there.`,
      'See what runs where: halab watch --once',
    );
  }
  const [, provider = '', type = ''] = running.agent.split(':');
  return `/usr/lib/ocf/resource.d/${provider}/${type}`;
}
