import { listMachineCounts, type Topology } from '../../lab/state/topology.ts';

/**
 * Validates the value of a `machines` key or section marker. Returns an error message, or null if
 * a lab with this topology can have that number of VMs.
 */
export function validateMachineCount(value: number | string, topology: Topology): string | null {
  const counts = listMachineCounts(topology).toReversed().map(String);
  return counts.includes(String(value))
    ? null
    : `found "machines: ${value}"; expected ${counts.join(' or ')} as the number of VMs`;
}
