import type { MachineState } from '../../cluster/state.ts';
import type { ActiveFault } from '../../lab/state/lab.ts';
import type { Link, Machine } from '../../lab/state/machine.ts';

/** The state of a machine's connection to one of the lab's networks. */
export interface LinkView extends Link {
  /** `unused` is a spare interface that has no address and is in no bond. Null means unknown. */
  readonly state: 'up' | 'down' | 'unused' | null;
  /** The bond or bridge that the interface belongs to, such as "bond0". */
  readonly master: string | null;
  /** The kind of an active fault that names this interface or its network. */
  readonly fault: string | null;
}

/** Returns the state of each of a machine's links, in the order of its interfaces. */
export function buildLinkViews(
  { name, links }: Machine,
  observed: MachineState | undefined,
  faults: readonly ActiveFault[],
): LinkView[] {
  return links.map(({ device, network, ip }) => {
    const fault = faults.find(
      ({ machine, parameters: { link } }) =>
        machine === name && (link === device || link === network),
    );
    const link = { device, network, ip, fault: fault?.kind ?? null };
    if (observed?.reachable !== true || observed.carrier[device] === undefined)
      return { ...link, state: null, master: null };
    const master = observed.masters[device] ?? null;
    const hasAddress = observed.addresses.some(
      (address) => address.device === device && address.family === 'inet',
    );
    if (ip === null && master === null && !hasAddress) return { ...link, state: 'unused', master };
    return { ...link, state: observed.carrier[device] ? 'up' : 'down', master };
  });
}

/** Returns true if a lab has several networks or a bond, so that a display must name each link. */
export const hasSeveralLinks = ({
  machines,
}: {
  readonly machines: readonly { readonly links: readonly Link[] }[];
}): boolean =>
  new Set(
    machines.flatMap(({ links }) => links.map(({ device, network }) => `${device} ${network}`)),
  ).size > 1;
