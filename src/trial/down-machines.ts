import type { ClusterState, UnreachableMachine } from '../cluster/state.ts';
import type { FenceEvent, PowerState } from '../lab/engine/engine.ts';
import type { ActiveFault } from '../lab/state/lab.ts';
import { scaleTimeout } from '../util/timeouts.ts';

/** After this time, a fenced machine that does not respond may be running resources again. */
const REBOOT_TIMEOUT_MS = 180_000;

/** What the host knows about the machines without contacting them. */
export interface HostFacts {
  readonly power: Readonly<Record<string, PowerState | undefined>>;
  readonly activeFaults: readonly Pick<ActiveFault, 'kind' | 'machine'>[];
  readonly fenceEvents?: readonly FenceEvent[];
  /** The start of the last poll that each machine answered, in milliseconds since the epoch. */
  readonly respondedAt?: ReadonlyMap<string, number>;
}

/** Returns a copy of a state in which `down` is set for each machine that is known to be down. */
export function markDownMachines(state: ClusterState, facts: HostFacts): ClusterState {
  const machines = Object.values(state.machines).map((machine) => {
    const down = machine.reachable ? undefined : findDownState(machine.name, state, facts);
    return [machine.name, down === undefined ? machine : { ...machine, down }];
  });
  return { ...state, machines: Object.fromEntries(machines) };
}

function findDownState(
  name: string,
  { observedAt }: ClusterState,
  { power, activeFaults, fenceEvents = [], respondedAt }: HostFacts,
): UnreachableMachine['down'] {
  if (power[name] === 'off') return 'off';
  // A checkpoint or a full disk on the host also pauses VMs, which says nothing about the cluster.
  const isHung = activeFaults.some(({ kind, machine }) => kind === 'hang' && machine === name);
  if (power[name] === 'paused') return isHung ? 'paused' : undefined;
  const since = Math.max(
    respondedAt?.get(name) ?? Number.POSITIVE_INFINITY,
    observedAt - scaleTimeout(REBOOT_TIMEOUT_MS),
  );
  const isFenced = fenceEvents.some(
    ({ machine, action, at }) => machine === name && action !== 'on' && Date.parse(at) > since,
  );
  return isFenced ? 'rebooting' : undefined;
}
