import * as z from 'zod';
import { checkSchema } from '../../checks/index.ts';
import { machineCountSchema } from '../../checks/machine-selector.ts';

const value = z.union([z.string(), z.number()]);

/** The schema of a file in a course's checks/ directory. */
export const namedCheckSchema = z.strictObject({
  /** The default value of each parameter, or null for a required parameter. */
  parameters: z.record(z.string(), value.nullable()).optional(),
  check: checkSchema,
});

/** The schema of an entry in a list of checks that refers to a named check. */
export const checkReferenceSchema = z.strictObject({
  use: z.string(),
  with: z.record(z.string(), value).optional(),
  machines: machineCountSchema.optional(),
});
