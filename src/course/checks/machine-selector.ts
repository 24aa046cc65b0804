import * as z from 'zod';

/** Every machine name that a lesson may use. */
export const machineNames = ['node1', 'node2', 'storage'] as const;

/** The `on` key of a check or script: a machine, `nodes`, `all`, or a list of machines. */
export const machineSelectorSchema = z.union([
  z.enum([...machineNames, 'nodes', 'all']),
  z.array(z.enum(machineNames)).min(1),
]);

/** An `on` key that also accepts `one-node` (exactly one, whichever it is) and `nowhere`. */
export const placementSchema = z.union([
  z.enum([...machineNames, 'nodes', 'all', 'one-node', 'nowhere']),
  z.array(z.enum(machineNames)).min(1),
]);

/** An `on` key for something that exists on at most one machine. */
export const singlePlacementSchema = z.enum([...machineNames, 'one-node', 'nowhere']);

/**
 * Returns the subject for a sentence such as "No machine exports /srv". The argument is the value
 * of a check's `on` key, which selects machines. "nowhere" becomes "No machine", and "one-node"
 * becomes "Exactly one node". A machine name is returned unchanged.
 */
export function formatSinglePlacement(on: string): string {
  if (on === 'nowhere') return 'No machine';
  return on === 'one-node' ? 'Exactly one node' : on;
}

/** A list of cluster node names. */
export const nodesSchema = z.array(z.enum(['node1', 'node2'])).min(1);

/** `all`, or a list of cluster node names. */
export const nodesOrAllSchema = z.union([z.literal('all'), nodesSchema]);

// Building a zod schema is slower than using it, and checks test every line of /etc/hosts.
const ipv4 = z.ipv4();
export const isIpv4 = (text: string): boolean => ipv4.safeParse(text).success;

/** An IPv4 address, or the empty string that {{storage_ip}} expands to in a two-machine lab. */
export const ipSchema = z
  .string()
  .refine((text) => text === '' || isIpv4(text), 'expected an IPv4 address');
