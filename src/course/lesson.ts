import * as z from 'zod';
import { machineMemory } from '../lab/layout.ts';
import { canTakeAway } from './agents/index.ts';
import { activeSchema, type CheckSpec, checkSchema, selectorSchema } from './checks/index.ts';
import { machineNames, placesSchema } from './checks/places.ts';
import { type FaultName, faultKind, faultNames, parameterNames } from './faults/kinds/index.ts';
import { activeNode } from './fill.ts';
import type { Flavour } from './flavours.ts';

/** The newest format of course.yaml and lesson.yaml that this halab knows. */
export const lessonFormat = 1;

const id = z
  .string()
  .regex(/^[a-z][a-z0-9-]*$/, 'expected small letters, digits and hyphens, with a letter first');
const text = z.string().trim().min(1);
const step = z.strictObject({ on: placesSchema, run: text });
const seconds = z.number().positive();

const solutionSchema = z
  .strictObject({
    both: z.array(step).min(1).optional(),
    pcs: z.array(step).min(1).optional(),
    crmsh: z.array(step).min(1).optional(),
  })
  .refine(
    ({ both, pcs, crmsh }) =>
      both === undefined
        ? pcs !== undefined && crmsh !== undefined
        : pcs === undefined && crmsh === undefined,
    'expected pcs and crmsh, or both in their place',
  );

const needs = z.literal('power-switch').optional();

const taskSchema = z.strictObject({
  id,
  title: text,
  within: seconds.default(30),
  exercise: z.boolean().default(false),
  needs,
  checks: z.array(checkSchema).min(1),
  hints: z.array(text).min(2, 'expected two hints or more, from a nudge to nearly the answer'),
  solution: solutionSchema,
  undo: z.array(step.extend({ what: text, redo: text.optional() })).default([]),
});

/** The ways to write a fault, each by the key that it alone has. */
const faultForms = ['power-off', 'stop-resource', 'kind', 'run'] as const;

/** The keys that a fault must and may have beside that of its form. */
function keysOf(
  form: (typeof faultForms)[number],
  kind: FaultName | undefined,
): { readonly wanted: readonly string[]; readonly allowed: readonly string[] } {
  if (form === 'power-off' || form === 'stop-resource') return { wanted: [], allowed: [] };
  const { parameters = {} } = faultKind(form === 'run' ? 'script' : (kind ?? ''));
  const others = Object.keys(parameters).filter((name) => name !== form);
  const wanted = others.filter((name) => parameters[name]?.optional !== true);
  return { wanted: ['on', ...wanted], allowed: ['on', ...others] };
}

const victimSchema = z.enum([...machineNames, activeNode]);

/** What a kind of fault is told, each by its own key. */
const told = Object.fromEntries(parameterNames.map((name) => [name, text.optional()]));

const faultSchema = z
  .strictObject({
    'power-off': victimSchema.optional(),
    'stop-resource': selectorSchema
      .refine(({ agent }) => canTakeAway(agent), 'no drill knows how to stop that agent')
      .optional(),
    kind: z.enum(faultNames).optional(),
    ...told,
    run: text.optional(),
    what: text.optional(),
    undo: text.optional(),
    on: victimSchema.optional(),
  })
  .superRefine((fault, context) => {
    const given = faultForms.filter((form) => fault[form] !== undefined);
    const [form] = given;
    if (form === undefined || given.length > 1) {
      context.addIssue(`expected exactly one of ${faultForms.join(', ')}`);
      return;
    }
    const { [form]: _, ...others } = fault;
    const { wanted, allowed } = keysOf(form, fault.kind);
    for (const key of wanted) {
      if (!(key in others)) context.addIssue(`a fault with ${form} needs ${key}`);
    }
    for (const key of Object.keys(others)) {
      if (!allowed.includes(key)) context.addIssue(`a fault with ${form} has no ${key}`);
    }
  });

const outageSchema = z
  .strictObject({
    ping: text.optional(),
    ask: text.optional(),
    from: z.enum(machineNames),
    below: seconds.optional(),
    above: z.number().min(0).optional(),
    stands: z.literal(true).optional(),
    machines: z.literal(3).optional(),
  })
  .refine(
    ({ ping, ask }) => (ping === undefined) !== (ask === undefined),
    'expected either ping or ask',
  )
  .refine(
    ({ below, stands }) => (below === undefined) !== (stands === undefined),
    'expected either below or stands',
  )
  .refine(
    ({ above, below }) => above === undefined || below === undefined || above < below,
    'expected above to be less than below',
  );

const drillSchema = z
  .strictObject({
    id,
    title: text,
    fault: faultSchema,
    active: activeSchema.optional(),
    outage: outageSchema.optional(),
    within: seconds.default(60),
    hold: seconds.optional(),
    mend: z.array(step).min(1).optional(),
    // biome-ignore lint/suspicious/noThenProperty: the lessons' own word; a list is no promise
    then: z.array(checkSchema).min(1),
    never: z.array(checkSchema).min(1).optional(),
    after: z.array(checkSchema).min(1),
    compare: text.optional(),
    needs,
  })
  .refine(
    ({ fault, active }) =>
      active !== undefined ||
      (fault['stop-resource'] === undefined && !JSON.stringify(fault).includes(activeNode)),
    { path: ['active'], message: 'expected the resource whose node is the active one' },
  );

/** lesson.yaml as it is written. */
export const lessonSchema = z.strictObject({
  format: z.literal(lessonFormat),
  id,
  title: text,
  minutes: z.number().int().positive(),
  machines: z.literal([2, 3]),
  third: text.optional(),
  memory: z
    .number()
    .int()
    .min(machineMemory.small, `expected the MiB of each machine, ${machineMemory.small} or more`)
    .optional(),
  requires: z.array(id),
  entry: z.array(checkSchema),
  start: z.strictObject({ what: text, as: id.optional(), steps: z.array(step).min(1) }).optional(),
  tasks: z.array(taskSchema).min(1),
  drills: z.array(drillSchema).default([]),
  knows: z.array(text).min(1),
  pages: z
    .array(z.string().regex(/^[\w.:@+-]+\(\d\w*\)$/, 'expected a man page such as crm_mon(8)'))
    .min(1),
});

export type LessonFile = z.infer<typeof lessonSchema>;

/** A lesson in a course's list: one of its own, or, as COURSE/LESSON, one that it shares with a course that halab comes with. */
const listedLesson = z
  .string()
  .regex(
    /^([a-z][a-z0-9-]*\/)?[a-z][a-z0-9-]*$/,
    'expected the name of a lesson, or COURSE/LESSON for one of another course',
  );

export const isListedLesson = (text: string): boolean => listedLesson.safeParse(text).success;

/** The id of a lesson in a course's list. */
export const idOf = (listed: string): string => listed.slice(listed.indexOf('/') + 1);

/** course.yaml as it is written. */
export const courseSchema = z.strictObject({
  format: z.literal(lessonFormat),
  track: id,
  title: text,
  /** The oldest halab that will do. As text in three parts: to YAML 0.10 is the number 0.1. */
  halab: z.coerce
    .string()
    .regex(/^\d+\.\d+\.\d+$/, 'expected the oldest halab that will do, such as 0.1.0')
    .optional(),
  lessons: z.array(listedLesson).min(1),
});

export interface Course {
  /** That of its folder, as `--course` takes it. */
  readonly name: string;
  readonly track: string;
  readonly title: string;
  /** How many machines the lab has for which the course was read. */
  readonly machineCount: number;
  /** MiB of each of them; missing where a course is only read on paper. */
  readonly memory?: number | undefined;
  readonly lessons: readonly Lesson[];
}

/** A lesson for one lab: variables filled in, machines named, what does not fit the lab left out. */
export interface Lesson {
  readonly id: string;
  readonly title: string;
  readonly minutes: number;
  readonly machines: 2 | 3;
  /** What storage is in a lesson that needs it, to go on after "The third is". */
  readonly third?: string | undefined;
  /** MiB that each machine must have; missing: any lab will do. */
  readonly memory?: number | undefined;
  readonly requires: readonly string[];
  readonly entry: readonly CheckSpec[];
  /** What halab does to the machines when the lesson is begun, and its scripts; null: nothing. */
  readonly start: { readonly what: string; readonly steps: readonly SolutionStep[] } | null;
  readonly tasks: readonly Task[];
  readonly drills: readonly Drill[];
  readonly knows: readonly string[];
  readonly pages: readonly string[];
  readonly text: LessonText;
}

/** Markdown. */
export interface LessonText {
  readonly intro: string;
  /** By task id. */
  readonly tasks: Readonly<Record<string, string>>;
  /** By drill id; a drill need not have one. */
  readonly drills: Readonly<Record<string, string>>;
}

export interface Task {
  readonly id: string;
  readonly title: string;
  /** Seconds that the cluster may take to settle. */
  readonly within: number;
  /**
   * All exercises of a lesson together leave the machines as they were: who only has to reach a later lesson
   * leaves them out.
   */
  readonly exercise: boolean;
  /** Labs of a provider without that do not have this task. */
  readonly needs?: 'power-switch' | undefined;
  readonly checks: readonly CheckSpec[];
  readonly hints: readonly string[];
  readonly solution: Readonly<Record<Flavour, readonly SolutionStep[]>>;
  readonly undo: readonly UndoStep[];
}

/** A bash script to run as root on each of the machines, in order. */
export interface SolutionStep {
  readonly on: readonly string[];
  readonly run: string;
}

/** How to break one thing that the checks assert. */
export interface UndoStep extends SolutionStep {
  readonly what: string;
  /**
   * A script that puts it back, on the same machines; `wholeConfiguration`: the cluster's configuration is put back as it was.
   * Without one, all machines go back to a checkpoint.
   */
  readonly redo?: string | undefined;
}

/** The word that stands for a script in `redo`. */
export const wholeConfiguration = 'configuration';

export interface Drill {
  readonly id: string;
  readonly title: string;
  readonly fault: Fault;
  /** The resource, or the address, whose node is "the active node". */
  readonly active?: z.infer<typeof activeSchema>;
  readonly outage?: OutageSpec;
  readonly within: number;
  /** Seconds for which `then` must go on holding. */
  readonly hold: number | null;
  /**
   * What puts right what stays broken when the fault is undone. Does no harm when there is nothing to put right, and is told
   * `since`, the second (of the epoch) in which the fault hit.
   */
  readonly mend?: readonly SolutionStep[];
  readonly then: readonly CheckSpec[];
  /** What must pass at no two looks in a row, while the fault stands and while `after` is waited for. */
  readonly never?: readonly CheckSpec[];
  readonly after: readonly CheckSpec[];
  /** What was broken for whom: drills with the same words are set side by side, also those of other courses. */
  readonly compare?: string | undefined;
  /** Labs of a provider without that do not have this drill. */
  readonly needs?: 'power-switch' | undefined;
}

/** What a client asks for during a drill, and how long it may be without an answer. */
export interface OutageSpec {
  /** An address to ping, or else a command to run: one of the two. */
  readonly ping?: string;
  readonly ask?: string;
  readonly from: string;
  /** Seconds; null: there must be no answer as long as the fault stands. */
  readonly below: number | null;
  /** Seconds that the outage must exceed, so that the fault has hit; null: none need be seen. */
  readonly above: number | null;
}

/** What a drill breaks. `machine` and `parameters` may hold "{{active}}". */
export interface Fault {
  readonly kind: FaultName;
  readonly machine: string;
  readonly parameters: Readonly<Record<string, string>>;
}
