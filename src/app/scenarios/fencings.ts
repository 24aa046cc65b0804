import { getNodeNames } from '../../checks/machines.ts';
import type { FenceEvent } from '../../lab/engine/engine.ts';
import type { Machine } from '../../lab/state/machine.ts';
import type { Boot } from '../../trial/activity.ts';
import type { TrialEvent } from '../../trial/evidence.ts';

type Fault = NonNullable<TrialEvent['fault']>;
type Machines = readonly Pick<Machine, 'name' | 'role'>[];

/** The name of a step that only moves the service. */
export const SWITCHOVER = 'switchover';

/** A correct cluster needs no fencing for these. */
const HARMLESS_KINDS = ['reboot', 'fail-bmc', SWITCHOVER];
/** The two nodes of a pair cannot tell which of them has one of these faults. */
const NETWORK_KINDS = /^(unplug|partition|shoot-out|block(?!-port).*|delay|loss)$/;

const isCommand = (kind: string): boolean => kind.startsWith('command');

/** Returns the nodes from which each fencing can choose that a fault justifies. */
function listAllowances({ kind, machines: targets }: Fault, machines: Machines) {
  const nodes = getNodeNames(machines);
  const { role } = machines.find(({ name }) => name === targets[0]) ?? {};
  if (HARMLESS_KINDS.includes(kind)) return [];
  if (role === 'storage') return nodes.map(() => nodes);
  if (isCommand(kind)) return [nodes];
  if (role !== 'node') return [];
  // After a power failure, the first node to return may fence the others.
  if (targets.length === nodes.length) return nodes.slice(1).map(() => nodes);
  return targets.map((node) => (NETWORK_KINDS.test(kind) && nodes.length === 2 ? nodes : [node]));
}

/**
 * Returns the fencings that no earlier fault justifies. A fault justifies one fencing, so a second
 * one reveals a shoot-out or a fencing loop. The loss of storage justifies one for each node.
 */
export function listUnjustifiedFencings(events: readonly TrialEvent[], machines: Machines) {
  let allowances: (readonly string[])[] = [];
  let areExpiring = false;
  return events
    .toSorted((a, b) => a.at - b.at)
    .flatMap(({ type, fault, fence }): FenceEvent[] => {
      if (fault)
        allowances = [...(areExpiring ? [] : allowances), ...listAllowances(fault, machines)];
      // After the next fault, an ended one justifies nothing, and neither does a changed setting.
      if (type !== 'fence') areExpiring = fault === undefined || isCommand(fault.kind);
      if (fence === undefined || fence.action === 'on') return [];
      const index = allowances.findLastIndex((nodes) => nodes.includes(fence.machine));
      if (index >= 0) allowances.splice(index, 1);
      return index < 0 ? [fence] : [];
    });
}

/**
 * Returns the boots for which there is no cause, such as a reset by a watchdog. A fault explains one
 * boot of its target, and one for each fencing that it justifies. So does the fence device.
 */
export function listUnjustifiedBoots(
  boots: readonly Boot[],
  events: readonly TrialEvent[],
  machines: Machines,
): Boot[] {
  const listCauses = ({ fault, fence }: TrialEvent): string[] =>
    fault && fault.kind !== SWITCHOVER
      ? [...fault.machines, ...listAllowances(fault, machines).flat()]
      : [fence?.machine ?? ''];
  return boots.filter(({ node, at }) => {
    const causes = events.filter((event) => event.at <= at).flatMap(listCauses);
    const earlier = boots.filter((boot) => boot.node === node && boot.at < at);
    return earlier.length >= causes.filter((name) => name === node).length;
  });
}
