import { isIPv4 } from 'node:net';
import * as z from 'zod';
import { MACHINE_COUNT, type MachineSpec } from '../lab/state/topology.ts';

/** The values that a key accepts: the names of some of the course's machines, and keywords. */
interface NameRule {
  readonly select: (machines: readonly MachineSpec[]) => readonly MachineSpec[];
  readonly keywords: readonly string[];
}

/** The schemas that stand for a machine name. The loader validates them against the topology. */
export const nameRules = new WeakMap<z.core.$ZodType, NameRule>();

function createNameSchema(rule: NameRule): z.ZodType<string, string> {
  // The enum lets editors complete the keywords.
  const schema =
    rule.keywords.length === 0 ? z.string() : z.union([z.string(), z.enum(rule.keywords)]);
  nameRules.set(schema, rule);
  return schema;
}

/** Returns a schema for the name of any machine of the course, or one of the given keywords. */
export const createMachineSchema = (...keywords: string[]) =>
  createNameSchema({ select: (machines) => machines, keywords });

/** Returns a schema for the name of a cluster node, or one of the given keywords. */
export const createNodeSchema = (...keywords: string[]) =>
  createNameSchema({
    select: (machines) => machines.filter(({ role }) => role === 'node'),
    keywords,
  });

/** The name of a machine that is not a cluster node. */
export const nonNodeSchema = createNameSchema({
  select: (machines) => machines.filter(({ role }) => role !== 'node'),
  keywords: [],
});

const countMessage = `expected ${MACHINE_COUNT.min} to ${MACHINE_COUNT.max} as the number of VMs`;

/** The `machines` key: the number of VMs that a lab must have at least. */
export const machineCountSchema = z
  .int()
  .min(MACHINE_COUNT.min, countMessage)
  .max(MACHINE_COUNT.max, countMessage);

const machinesSchema = z.array(createMachineSchema()).min(1);

/** The `on` key of a check or script: a machine, `nodes`, `all`, or a list of machines. */
export const machineSelectorSchema = z.union([machinesSchema, createMachineSchema('nodes', 'all')]);

/** An `on` key that also accepts `one-node` (exactly one, whichever it is) and `nowhere`. */
export const placementSchema = z.union([
  machinesSchema,
  createMachineSchema('nodes', 'all', 'one-node', 'nowhere'),
]);

/** An `on` key for something that exists on at most one machine. */
export const singlePlacementSchema = createMachineSchema('one-node', 'nowhere');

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
export const nodesSchema = z.array(createNodeSchema()).min(1);

/** A cluster node, `nodes`, or a list of cluster nodes. */
export const nodeSelectorSchema = z.union([nodesSchema, createNodeSchema('nodes')]);

/** `all`, or a list of cluster node names. */
export const nodesOrAllSchema = z.union([z.literal('all'), nodesSchema]);

/** An IPv4 address, or "" for the address of an optional machine that the lab does not have. */
export const ipSchema = z
  .string()
  .refine((text) => text === '' || isIPv4(text), 'expected an IPv4 address');
