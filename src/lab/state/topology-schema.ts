import * as z from 'zod/mini';
import { machineRoles } from './machine.ts';
import { MACHINE_COUNT, machineMemoryMiB } from './topology.ts';

/** The name of a network or an add-on. It becomes part of variable names. */
export const topologyNameSchema = z
  .string()
  .check(
    z.regex(
      /^[a-z][a-z0-9]{0,11}$/,
      'expected up to 12 lowercase letters and digits, starting with a letter',
    ),
  );

function createListSchema<T extends z.ZodMiniType>(
  item: T,
  min: number,
  max: number,
  noun: string,
) {
  const message = `expected ${min} to ${max} ${noun}`;
  return z.readonly(z.array(item).check(z.minLength(min, message), z.maxLength(max, message)));
}

function createSizeSchema(minMiB: number, maxMiB: number) {
  const message = `expected a size in MiB from ${minMiB} to ${maxMiB}`;
  return z.int().check(z.gte(minMiB, message), z.lte(maxMiB, message));
}

/** A host name. It is short, because it becomes part of socket paths (unix(7)). */
const machineNameSchema = z
  .string()
  .check(
    z.regex(
      /^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$/,
      'expected a host name of up to 24 lowercase letters, digits and hyphens, starting with a letter',
    ),
  );

const machineSchema = z.strictObject({
  name: machineNameSchema,
  role: z.enum(machineRoles),
  memory: z.optional(createSizeSchema(machineMemoryMiB.small / 2, 8192)),
  disks: z.optional(createListSchema(createSizeSchema(16, 16_384), 0, 4, 'disks')),
  networks: z.optional(createListSchema(topologyNameSchema, 1, 4, 'interfaces')),
  optional: z.optional(z.boolean()),
});

/** The schema of a topology, in course.yaml and in lab.json. */
export const topologySchema = z.strictObject({
  networks: createListSchema(topologyNameSchema, 1, 3, 'networks'),
  machines: createListSchema(machineSchema, MACHINE_COUNT.min, MACHINE_COUNT.max, 'machines'),
  addons: z.optional(z.readonly(z.array(topologyNameSchema))),
});
