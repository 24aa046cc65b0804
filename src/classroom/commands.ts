import * as z from 'zod/mini';
import { workSchema } from './seat/protocol.ts';

/** Text that a person has typed. Control and formatting characters could disguise it. */
export const createTextSchema = (minChars: number, maxChars: number) =>
  z.pipe(
    z.pipe(
      z.string(),
      z.transform((text) =>
        text
          .replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' ')
          .replaceAll(/\p{Bidi_Control}/gu, '')
          .trim(),
      ),
    ),
    z.string().check(z.minLength(minChars), z.maxLength(maxChars)),
  );

/** The number of a seat, or null for the whole class. */
const target = z.nullable(z.int());

export const commandSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('run'), seat: target, work: workSchema }),
  z.object({ kind: z.literal('message'), seat: target, text: createTextSchema(1, 1000) }),
  z.object({ kind: z.literal('lower-hand'), seat: z.int() }),
  z.object({ kind: z.literal('remove'), seat: z.int() }),
  z.object({ kind: z.literal('limit'), lastLesson: z.nullable(z.string()) }),
  z.object({ kind: z.literal('joining'), isOpen: z.boolean() }),
]);

/** Something that the instructor asks the hub to do. */
export type Command = z.infer<typeof commandSchema>;
