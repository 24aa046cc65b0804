import * as z from 'zod/mini';
import { OUTAGE_PHASES } from '../../util/events.ts';
import { flavours } from '../model/flavours.ts';

const format = 1;
const time = z.iso.datetime();

const seconds = z.nullable(z.number());

/** The data that is needed to redraw a drill's timeline. */
const timelineSchema = z.object({
  client: z.string(),
  parts: z.nullable(z.record(z.enum(OUTAGE_PHASES), seconds)),
  causes: z.partialRecord(z.enum(OUTAGE_PHASES), z.string()),
  lines: z.readonly(z.array(z.object({ at: z.number(), node: z.string(), text: z.string() }))),
  longestSeconds: z.number(),
  intervals: z.readonly(
    z.array(
      z.object({ answered: z.boolean(), from: z.number(), until: z.number(), samples: z.int() }),
    ),
  ),
});

export type SavedTimeline = z.infer<typeof timelineSchema>;

const progressSchema = z.object({
  format: z.literal(format),
  /** The lesson that the learner selected last. Null selects the first unfinished lesson. */
  chosen: z.nullable(z.string()),
  /** True if tasks that state only a goal are shown with their commands. */
  isWalkThrough: z.optional(z.boolean()),
  /** The tool whose commands the lessons show. It is absent until the learner has chosen one. */
  flavour: z.optional(z.enum(flavours)),
  /** True if the challenge that started last has been solved. */
  isChallengeSolved: z.optional(z.boolean()),
  lessons: z.record(
    z.string(),
    z.object({
      enteredAt: z.nullable(time),
      /**
       * When a reset skipped this lesson. A skipped lesson unlocks others although it is not done.
       */
      skippedAt: z.nullable(time),
      tasks: z.record(
        z.string(),
        z.object({
          doneAt: time,
          evidence: z.string(),
          /** The most revealing help that the learner had seen by then, if any. */
          help: z.optional(z.enum(['hints', 'solution'])),
        }),
      ),
      drills: z.record(
        z.string(),
        z.object({
          passedAt: time,
          outageSeconds: seconds,
          /**
           * Absent if the drill measures no outage. An invalid timeline is dropped, so that the
           * rest of the progress file stays usable.
           */
          timeline: z.catch(z.optional(timelineSchema), undefined),
        }),
      ),
      /** The ids of the drills that the learner has put off until after the last task. */
      postponedDrills: z.optional(z.array(z.string())),
      /** The number of hints shown so far, by task id. */
      hints: z.record(z.string(), z.int().check(z.nonnegative())),
      /** The ids of the tasks whose solution, last hint or walk-through has been shown. */
      solutionsShown: z.optional(z.array(z.string())),
    }),
  ),
});

/** Describes the progress file to the state file reader and writer. */
export const progressFileSpec = { description: 'your progress', schema: progressSchema, format };

/**
 * A learner's progress in one lab. A finished task stays finished even if the cluster breaks later.
 */
export type Progress = z.infer<typeof progressSchema> & {
  /** The challenge that occupies the VMs. It is derived from the lab's state, and is not stored. */
  readonly challenge?: { lesson: string; phase: 'changing' | 'open' | 'solved' } | undefined;
};
