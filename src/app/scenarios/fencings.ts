import type { FenceEvent } from '../../lab/engine/engine.ts';
import type { TrialEvent } from '../../trial/evidence.ts';

/** The name of a step that only moves the service. */
export const SWITCHOVER = 'switchover';

/** A correct cluster needs no fencing for these. */
const HARMLESS_KINDS = ['reboot', 'fail-bmc', SWITCHOVER];
/** The two nodes of a pair cannot tell which of them has one of these faults. */
const NETWORK_KINDS = /^(unplug|partition|shoot-out|block.*|delay|loss)$/;

const isCommand = (kind: string): boolean => kind.startsWith('command');

/** Returns the nodes whose fencing a fault on one machine can justify. */
function listCandidates(kind: string, machine: string, nodes: readonly string[]) {
  if (HARMLESS_KINDS.includes(kind)) return [];
  const isAmbiguous = isCommand(kind) || (NETWORK_KINDS.test(kind) && nodes.length === 2);
  return isAmbiguous ? nodes : [machine];
}

/**
 * Returns the fencings that no earlier fault justifies. A fault justifies one fencing, so a second
 * one reveals a shoot-out or a fencing loop. The loss of a server justifies one for each node.
 */
export function listUnjustifiedFencings(
  events: readonly TrialEvent[],
  nodes: readonly string[],
): FenceEvent[] {
  let allowances: { kind: string; candidates: readonly string[] }[] = [];
  return events
    .toSorted((a, b) => a.at - b.at)
    .flatMap(({ fault, fence }) => {
      const { kind = '', machines = [] } = fault ?? {};
      // A command may only have changed a setting, so it justifies nothing after the next step.
      if (fault) allowances = allowances.filter((earlier) => !isCommand(earlier.kind));
      for (const node of machines.flatMap((name) => (nodes.includes(name) ? name : nodes)))
        allowances.push({ kind, candidates: listCandidates(kind, node, nodes) });
      if (fence === undefined || fence.action === 'on') return [];
      const index = allowances.findLastIndex(({ candidates }) =>
        candidates.includes(fence.machine),
      );
      if (index < 0) return [fence];
      allowances.splice(index, 1);
      return [];
    });
}
