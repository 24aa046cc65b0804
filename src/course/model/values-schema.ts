import * as z from 'zod';
import { textSchema } from './lesson.ts';

/** The limits on a file's variables. Lint reads all files once for each value. */
export const valueLimits = { variables: 10, values: 10, chars: 200 } as const;

/** The schema of the key `values`: template variables, each with its possible values. */
export const valuesSchema = z
  .record(
    z
      .string()
      .regex(
        /^[a-z][a-z0-9_]{0,30}$/,
        'expected lowercase letters, digits and underscores, starting with a letter; at most 31 characters',
      ),
    z
      .array(textSchema.max(valueLimits.chars, `expected at most ${valueLimits.chars} characters`))
      .min(1)
      .max(valueLimits.values, `expected at most ${valueLimits.values} values`),
  )
  .refine(
    (values) => Object.keys(values).length <= valueLimits.variables,
    `expected at most ${valueLimits.variables} variables`,
  );
