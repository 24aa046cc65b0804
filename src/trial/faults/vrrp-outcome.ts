import type { ClusterState } from '../../cluster/state.ts';
import { getVirtualAddresses, hasResourceManager } from '../../cluster/virtual-addresses.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { formatList } from '../../util/format-list.ts';
import {
  type FaultObservation,
  type OutcomeResult,
  UNAFFECTED_SECONDS,
} from './expected-outcome.ts';

/** Returns true if keepalived, and no resource manager, moves the addresses of the cluster. */
export const usesKeepalived = (state: ClusterState): boolean =>
  !hasResourceManager(state) &&
  Object.values(state.machines).some(
    (machine) => machine.reachable && machine.units['keepalived.service']?.active === 'active',
  );

/**
 * Reports what has happened to the virtual IP addresses of the faulty machine, or null if it is too
 * early to tell. No result is unexpected, because it depends on what keepalived is told to track.
 */
export function evaluateVrrpOutcome(
  { machine, before, now, seconds }: FaultObservation,
  machines: readonly Machine[],
): OutcomeResult | null {
  const addresses = machines
    .filter(({ name, role }) => name === machine && role === 'node')
    .flatMap((node) => getVirtualAddresses(before, node));
  if (addresses.length === 0)
    return {
      occurred: null,
      message: `${machine} was not a VRRP master, so no address had to move.`,
    };
  const locations = addresses.map((ip) => ({
    ip,
    holders: machines
      .filter((node) => node.role === 'node' && getVirtualAddresses(now, node).includes(ip))
      .map(({ name }) => name),
  }));
  const hasMoved = locations.every(({ holders }) => holders.some((name) => name !== machine));
  if (!hasMoved && seconds < UNAFFECTED_SECONDS) return null;
  const clauses = locations.map(
    ({ ip, holders }) =>
      `${ip} is on ${holders.length === 0 ? 'no reachable node' : formatList(holders)}`,
  );
  return {
    occurred: hasMoved ? true : null,
    message: `${Math.round(seconds)} s after the fault, ${clauses.join('; ')}.`,
  };
}
