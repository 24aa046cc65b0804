import type { Machine } from '../../lab/state/machine.ts';
import type { FaultKind, FaultParameters } from './kind.ts';

/** The parameters of every fault that acts on the network. */
export const linkParameters = {
  link: { description: 'an interface or a network; the default is all links', optional: true },
} as const satisfies FaultKind['parameters'];

interface FaultTarget {
  readonly machine: string;
  readonly parameters: FaultParameters;
}

const getLinks = (machines: readonly Machine[], machine: string): Machine['links'] =>
  machines.find(({ name }) => name === machine)?.links ?? [];

/** Lists the values of `link` that are valid for a machine: its interfaces and its networks. */
export function listLinkNames(machines: readonly Machine[], machine: string): string[] {
  const links = getLinks(machines, machine);
  return [...links.map(({ device }) => device), ...new Set(links.map(({ network }) => network))];
}

/** Returns the interfaces that a fault selects with `link`, or all of them if it has no `link`. */
export const selectDevices = (
  machines: readonly Machine[],
  { machine, parameters: { link } }: FaultTarget,
): string[] =>
  getLinks(machines, machine)
    .filter(({ device, network }) => link === undefined || link === device || link === network)
    .map(({ device }) => device);

/** Returns true if a fault leaves at least one link of its machine untouched. */
export const sparesSomeLinks = (machines: readonly Machine[], fault: FaultTarget): boolean =>
  selectDevices(machines, fault).length < getLinks(machines, fault.machine).length;

/** Formats the target of a fault, such as "node1" or "node1 (eth2)". */
export const formatFaultTarget = ({ machine, parameters: { link } }: FaultTarget): string =>
  link === undefined ? machine : `${machine} (${link})`;
