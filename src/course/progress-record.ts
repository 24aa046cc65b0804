import * as z from 'zod/mini';

const format = 1;
const time = z.iso.datetime();

const seconds = z.nullable(z.number());

/** What a drill's timeline is drawn from, beside the outage's length. */
const timelineSchema = z.object({
  client: z.string(),
  parts: z.nullable(
    z.object({ detection: seconds, fencing: seconds, promotion: seconds, start: z.number() }),
  ),
  row: z.readonly(
    z.array(
      z.object({ answered: z.boolean(), from: z.number(), until: z.number(), samples: z.int() }),
    ),
  ),
});

export type KeptTimeline = z.infer<typeof timelineSchema>;

const progressSchema = z.object({
  format: z.literal(format),
  /** The lesson that the learner chose last; null: the first that is not done. */
  chosen: z.nullable(z.string()),
  lessons: z.record(
    z.string(),
    z.object({
      enteredAt: z.nullable(time),
      /** The learner was brought to a later lesson by a reset: this one opens others though it is not done. */
      skippedAt: z._default(z.nullable(time), null),
      tasks: z.record(z.string(), z.object({ doneAt: time, evidence: z.string() })),
      drills: z.record(
        z.string(),
        z.object({
          passedAt: time,
          outageSeconds: seconds,
          /** Left out for a drill that measures no outage, and by an older halab. One that cannot be read costs no progress. */
          timeline: z.catch(z.optional(timelineSchema), undefined),
        }),
      ),
      /** How many hints of each task were shown. */
      hints: z.record(z.string(), z.int().check(z.nonnegative())),
    }),
  ),
});

/** How progress is kept as a record. */
export const progressKind = { holds: 'your progress', schema: progressSchema, format };

/** How far a learner is in a lab. What is done stays done. */
export type Progress = z.infer<typeof progressSchema>;
