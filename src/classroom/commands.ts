import * as z from 'zod/mini';
import { levels } from '../course/model/levels.ts';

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

export const assignmentSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('reset'), lesson: z.string() }),
  z.object({ kind: z.literal('return-to-course') }),
  /** Each field narrows the choice. `name` is the id of a ticket or of one incident. */
  z.object({
    kind: z.literal('incident'),
    name: z.optional(z.string()),
    level: z.optional(z.enum(levels)),
  }),
  z.object({ kind: z.literal('exam'), exam: z.string() }),
]);

/** What the instructor wants the class or a learner to work on. */
export type Assignment = z.infer<typeof assignmentSchema>;

/** The id of a seat, or null for the whole class. Unlike a number, an id is never used again. */
const target = z.nullable(z.string());

export const commandSchema = z.discriminatedUnion('kind', [
  /** A seat that has the assignment starts over only if `seed` is given and differs from its own. */
  z.object({
    kind: z.literal('assign'),
    seat: target,
    assignment: assignmentSchema,
    seed: z.optional(z.int().check(z.positive())),
  }),
  z.object({ kind: z.literal('drill'), seat: target, lesson: z.string(), drill: z.string() }),
  z.object({
    kind: z.enum(['suspend', 'resume', 'cancel', 'retry', 'collect', 'release', 'replace-code']),
    seat: target,
  }),
  z.object({
    kind: z.literal('extend'),
    seat: target,
    extraMinutes: z.int().check(z.gte(1), z.lte(600)),
  }),
  z.object({ kind: z.literal('message'), seat: target, text: createTextSchema(1, 1000) }),
  z.object({
    kind: z.enum(['lower-hand', 'restart', 'skip-unchecked', 'remove']),
    seat: z.string(),
  }),
  z.object({ kind: z.literal('replace-link'), link: z.enum(['instructor', 'projector', 'join']) }),
  z.object({ kind: z.literal('limit'), lastLesson: z.nullable(z.string()) }),
  z.object({ kind: z.literal('joining'), isOpen: z.boolean() }),
]);

/** Something that the instructor asks the hub to do. */
export type Command = z.infer<typeof commandSchema>;
