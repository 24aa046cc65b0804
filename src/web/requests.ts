import * as z from 'zod/mini';
import { flavours } from '../course/model/flavours.ts';
import { levels } from '../course/model/levels.ts';

const lessonRequest = z.object({ lesson: z.string() });
const taskRequest = z.object({ lesson: z.string(), task: z.string() });

/** The schema of each action's request body. */
export const requestSchemas = {
  /** Evaluates a task's checks. Takes as long as the cluster needs to settle. */
  check: taskRequest,
  /** Adds the next hint to the `lesson` message. This works during any other action. */
  hint: taskRequest,
  solution: taskRequest,
  /** Chooses the tool that all texts, hints and solutions show. */
  flavour: z.object({ flavour: z.enum(flavours) }),
  'walk-through': z.object({ isOn: z.boolean() }),
  /** Records that the learner has opened a task. The `lesson` message then carries its commands. */
  'show-task': taskRequest,
  'postpone-drill': lessonRequest,
  'challenge-start': lessonRequest,
  /** Restores the VMs to their state before the challenge. */
  'challenge-end': z.object({}),
  drill: z.object({ lesson: z.string(), drill: z.string() }),
  /**
   * Makes a lesson the current one if its entry checks pass. `force` ignores the entry checks, and
   * is only allowed for a lesson whose `start` is null.
   */
  begin: z.object({ lesson: z.string(), force: z.optional(z.boolean()) }),
  /** Previews a reset to the lesson's start. The page shows this before it requests `reset`. */
  'plan-reset': lessonRequest,
  /** Resets the VMs to the lesson's start, discarding all later changes on them. */
  reset: z.object({ lesson: z.string(), forget: z.boolean() }),
  /**
   * Prepares an incident, and discards any open attempt. Without `ticket`, any ticket is chosen.
   * The `incidents` message carries the new attempt, and later its hints and its result.
   */
  'incident-start': z.object({
    ticket: z.optional(z.object({ course: z.string(), name: z.string() })),
    level: z.optional(z.enum(levels)),
  }),
  'incident-hint': z.object({}),
  /** Grades the repair. The failover tests run only with `mayDisturb`. */
  'incident-check': z.object({ mayDisturb: z.boolean() }),
  'incident-give-up': z.object({}),
  /** Prepares an exam. The `incidents` message carries its tasks, and later its report. */
  'exam-start': z.object({ course: z.string(), name: z.string() }),
  /** Grades the current part, or continues an interrupted submission. */
  'exam-submit': z.object({ part: z.int() }),
  'exam-give-up': z.object({}),
  /** Returns the model answer of a part of the finished exam. */
  'exam-answer': z.object({ part: z.int(), flavour: z.enum(flavours) }),
  /** Restores the VMs that the learner submitted in a part of the finished exam. */
  'exam-inspect': z.object({ part: z.int() }),
  /** Returns the report of the finished exam as an HTML document. */
  'exam-report': z.object({}),
  /** Swaps the learner's work for the state in which a cold start failed, or swaps it back. */
  inspect: z.object({ isInspecting: z.boolean() }),
  /** Starts the VMs from any state. */
  up: z.object({}),
  /** Shuts the VMs down and keeps their disks. It cannot be stopped once it has started. */
  down: z.object({}),
  stop: z.object({}),
};

export type ActionName = keyof typeof requestSchemas;
export type ActionRequest<Name extends ActionName> = z.infer<(typeof requestSchemas)[Name]>;

export const isActionName = (name: string): name is ActionName =>
  Object.hasOwn(requestSchemas, name);
