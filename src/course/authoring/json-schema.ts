import * as z from 'zod';
import { checkSchema, selectorSchema } from '../../checks/index.ts';
import { machineSelectorSchema } from '../../checks/machine-selector.ts';
import { examFileSchema } from '../model/exam.ts';
import type { FileKind } from '../model/file-names.ts';
import { clustersFileSchema, incidentFileSchema, ticketsFileSchema } from '../model/incident.ts';
import { lessonSchema } from '../model/lesson.ts';
import { checkReferenceSchema } from '../model/named-check.ts';

const fileSchemas = {
  lesson: lessonSchema,
  incident: incidentFileSchema,
  clusters: clustersFileSchema,
  tickets: ticketsFileSchema,
  exam: examFileSchema,
} satisfies Record<FileKind, z.ZodType>;

/** Schemas that occur many times in a file. The JSON Schema defines each once, under this id. */
const sharedSchemas = z
  .registry<{ id: string }>()
  .add(checkSchema, { id: 'check' })
  .add(selectorSchema, { id: 'resource' })
  .add(machineSelectorSchema, { id: 'places' });

/** Builds the JSON Schema of a course file, which editors use for completion and validation. */
export const buildJsonSchema = (kind: FileKind): unknown =>
  z.toJSONSchema(fileSchemas[kind], {
    io: 'input',
    metadata: sharedSchemas,
    override({ zodSchema, jsonSchema }) {
      // The loader replaces references to named checks before it validates a file.
      if (zodSchema === (checkSchema as unknown))
        Object.assign(jsonSchema.properties ?? {}, z.toJSONSchema(checkReferenceSchema).properties);
    },
  });
