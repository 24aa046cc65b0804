import * as z from 'zod';
import { nameRules } from '../../checks/machine-selector.ts';
import type { Topology } from '../../lab/state/topology.ts';

/**
 * Returns an issue for each machine name in a file that the topology does not declare. The schemas
 * are the same for all courses, so they only mark the values that are names (see `nameRules`).
 * @param data The content of the file. It may violate the schema.
 */
export function findUnknownMachines(
  schema: z.core.$ZodType,
  data: unknown,
  topology: Topology,
  path: PropertyKey[] = [],
): z.core.$ZodIssue[] {
  const rule = nameRules.get(schema);
  if (rule !== undefined) {
    const values = [...rule.select(topology.machines).map(({ name }) => name), ...rule.keywords];
    if (typeof data !== 'string' || values.includes(data)) return [];
    return [{ code: 'invalid_value', values, path, message: 'unknown machine' }];
  }
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault)
    return findUnknownMachines(schema.unwrap(), data, topology, path);
  if (schema instanceof z.ZodUnion)
    return schema.options.flatMap((option) => findUnknownMachines(option, data, topology, path));
  if (typeof data !== 'object' || data === null) return [];
  return [...(Array.isArray(data) ? data.entries() : Object.entries(data))].flatMap(
    ([key, value]) => {
      const child = getChildSchema(schema, key);
      return child === undefined ? [] : findUnknownMachines(child, value, topology, [...path, key]);
    },
  );
}

function getChildSchema(
  schema: z.core.$ZodType,
  key: string | number,
): z.core.$ZodType | undefined {
  if (typeof key === 'number') return schema instanceof z.ZodArray ? schema.element : undefined;
  if (schema instanceof z.ZodRecord) return schema.valueType;
  return schema instanceof z.ZodObject && Object.hasOwn(schema.shape, key)
    ? schema.shape[key]
    : undefined;
}
