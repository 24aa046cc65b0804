import * as z from 'zod';
import { canKillResource } from '../../checks/agents/index.ts';
import {
  activeNodeSchema,
  type CheckSpec,
  checkSchema,
  selectorSchema,
} from '../../checks/index.ts';
import {
  createMachineSchema,
  machineCountSchema,
  machineSelectorSchema,
  nodesSchema,
} from '../../checks/machine-selector.ts';
import { machineMemoryMiB } from '../../lab/state/topology.ts';
import { topologySchema } from '../../lab/state/topology-schema.ts';
import {
  type FaultName,
  faultNames,
  getFaultKind,
  parameterNames,
} from '../../trial/faults/kinds/index.ts';
import { CHALLENGE_ID } from './challenge.ts';
import { COLD_START_ID } from './cold-start.ts';
import type { Flavour } from './flavours.ts';
import { ACTIVE_NODE } from './template.ts';

/** The newest format of course.yaml, lesson.yaml and glossary.yaml that halab can read. */
export const LESSON_FORMAT = 1;

const id = z
  .string()
  .regex(
    /^[a-z][a-z0-9-]*$/,
    'expected lowercase letters, digits and hyphens, starting with a letter',
  );
const text = z.string().trim().min(1);
const step = z.strictObject({ on: machineSelectorSchema, run: text });
const seconds = z.number().positive();

export { id as idSchema, step as stepSchema, text as textSchema };

const taskSchema = z.strictObject({
  id: id.refine((name) => name !== CHALLENGE_ID, `the id "${CHALLENGE_ID}" is reserved`),
  title: text,
  timeout: seconds.default(30),
  exercise: z.boolean().default(false),
  wait: z.boolean().optional(),
  syllabus: z.array(z.string()).optional(),
  checks: z.array(checkSchema).min(1),
  hints: z.array(text).min(1),
  undo: z.array(step.extend({ description: text, redo: text.optional() })).default([]),
});

const challengeSchema = taskSchema
  .omit({ id: true, exercise: true, wait: true, syllabus: true })
  .extend({ setup: z.array(step).default([]) });

/** The keys that select the form of a fault. A fault has exactly one of them. */
const faultForms = ['power-off', 'stop-resource', 'kind', 'run'] as const;

/**
 * Returns the additional keys that are required, and those that are allowed, in a `fault` mapping
 * of lesson.yaml. Each such mapping has one main key, such as "power-off" or "run". The main key
 * determines which additional keys are valid.
 * @param form The main key. It is not included in the result.
 */
function getFaultKeys(
  form: (typeof faultForms)[number],
  kind: FaultName | undefined,
): { readonly required: readonly string[]; readonly allowed: readonly string[] } {
  if (form === 'power-off' || form === 'stop-resource') return { required: [], allowed: [] };
  const { parameters = {} } = getFaultKind(form === 'run' ? 'script' : (kind ?? ''));
  const others = Object.keys(parameters).filter((name) => name !== form);
  const required = others.filter((name) => parameters[name]?.optional !== true);
  return { required: ['on', ...required], allowed: ['on', ...others] };
}

const faultTargetSchema = createMachineSchema(ACTIVE_NODE);

/** One optional key for each parameter that any kind of fault accepts. */
const faultParameters = Object.fromEntries(parameterNames.map((name) => [name, text.optional()]));

const faultSchema = z
  .strictObject({
    'power-off': faultTargetSchema.optional(),
    'stop-resource': selectorSchema
      .refine(
        ({ agent }) => canKillResource(agent),
        'the fault "stop-resource" does not support this resource agent',
      )
      .optional(),
    kind: z.enum(faultNames).optional(),
    ...faultParameters,
    run: text.optional(),
    description: text.optional(),
    undo: text.optional(),
    on: faultTargetSchema.optional(),
  })
  .superRefine((fault, context) => {
    const presentForms = faultForms.filter((form) => fault[form] !== undefined);
    const [form] = presentForms;
    if (form === undefined || presentForms.length > 1) {
      context.addIssue(`expected exactly one of the keys ${faultForms.join(', ')}`);
      return;
    }
    const { [form]: _, ...others } = fault;
    const { required, allowed } = getFaultKeys(form, fault.kind);
    for (const key of required) {
      if (!(key in others))
        context.addIssue(`a fault with the key "${form}" also requires the key "${key}"`);
    }
    for (const key of Object.keys(others)) {
      if (!allowed.includes(key))
        context.addIssue(`a fault with the key "${form}" does not accept the key "${key}"`);
    }
  });

const outageSchema = z
  .strictObject({
    // The address of an optional machine is empty in a lab without it. See reportMissingMachines.
    ping: z.string().trim().optional(),
    command: text.optional(),
    from: createMachineSchema(),
    maxSeconds: seconds.optional(),
    minSeconds: z.number().min(0).optional(),
    persists: z.literal(true).optional(),
    machines: machineCountSchema.optional(),
  })
  .refine(
    ({ ping, command }) => (ping === undefined) !== (command === undefined),
    'expected exactly one of the keys "ping" and "command"',
  )
  .refine(
    ({ maxSeconds, persists }) => (maxSeconds === undefined) !== (persists === undefined),
    'expected exactly one of the keys "maxSeconds" and "persists"',
  )
  .refine(
    ({ minSeconds, maxSeconds }) =>
      minSeconds === undefined || maxSeconds === undefined || minSeconds < maxSeconds,
    'expected minSeconds to be less than maxSeconds',
  );

const questionSchema = z
  .strictObject({ text, choices: z.array(text).min(2).max(5), answer: text })
  .refine(({ choices, answer }) => choices.includes(answer), {
    path: ['answer'],
    message: 'expected one of the choices',
  });

/** What the learner predicts before a drill. The drill's checks must prove the answer. */
export type Question = z.infer<typeof questionSchema>;

const drillSchema = z
  .strictObject({
    id: id.refine((name) => name !== COLD_START_ID, `the id "${COLD_START_ID}" is reserved`),
    title: text,
    follows: id.optional(),
    question: questionSchema.optional(),
    fault: faultSchema,
    active: activeNodeSchema.optional(),
    outage: outageSchema.optional(),
    timeout: seconds.default(60),
    hold: seconds.optional(),
    repair: z.array(step).min(1).optional(),
    // biome-ignore lint/suspicious/noThenProperty: `then` is a lesson.yaml key that holds a list
    then: z.array(checkSchema).min(1),
    never: z.array(checkSchema).min(1).optional(),
    after: z.array(checkSchema).min(1),
    compare: text.optional(),
  })
  .refine(
    ({ fault, active }) =>
      active !== undefined ||
      (fault['stop-resource'] === undefined && !JSON.stringify(fault).includes(ACTIVE_NODE)),
    {
      path: ['active'],
      message:
        'the fault targets the active node, but the drill does not define which node is active; expected a resource or IP address that identifies that node',
    },
  );

const coldStartSchema = z.strictObject({
  start: z.array(step).default([]),
  tasks: z.array(id).min(1),
  checks: z.array(checkSchema).default([]),
  client: z
    .strictObject({
      ping: text.optional(),
      command: text.optional(),
      from: createMachineSchema('active', 'nodes'),
    })
    .refine(
      ({ ping, command }) => (ping === undefined) !== (command === undefined),
      'expected exactly one of the keys "ping" and "command"',
    ),
  active: activeNodeSchema.optional(),
  leave: text.optional(),
  nodes: nodesSchema.optional(),
});

/** The schema of lesson.yaml. */
export const lessonSchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  id,
  title: text,
  minutes: z.number().int().positive(),
  machines: machineCountSchema.optional(),
  extraMachine: text.optional(),
  memory: z
    .number()
    .int()
    .min(
      machineMemoryMiB.small,
      `expected the memory of each node in MiB, at least ${machineMemoryMiB.small}`,
    )
    .optional(),
  requires: z.array(id),
  entry: z.array(checkSchema),
  start: z
    .strictObject({ description: text, extends: id.optional(), steps: z.array(step).min(1) })
    .optional(),
  tasks: z.array(taskSchema).min(1),
  drills: z.array(drillSchema).default([]),
  coldStart: coldStartSchema.optional(),
  challenge: challengeSchema.optional(),
  takeaways: z.array(text).min(1),
  manPages: z
    .array(z.string().regex(/^[\w.:@+-]+\(\d\w*\)$/, 'expected a man page such as crm_mon(8)'))
    .min(1),
});

export type LessonFile = z.infer<typeof lessonSchema>;

/** Lists the tasks and the challenge in a lesson.yaml, each with its path in the file. */
export const listTaskEntries = ({ tasks, challenge }: LessonFile) => [
  ...tasks.map((task, index) => ({ path: ['tasks', index], task })),
  ...(challenge === undefined ? [] : [{ path: ['challenge'], task: challenge }]),
];

/** Returns every list of checks in a lesson, with its path in lesson.yaml. */
export const listCheckLists = (
  file: LessonFile,
): { path: PropertyKey[]; checks: CheckSpec[] }[] => [
  { path: ['entry'], checks: file.entry },
  { path: ['coldStart', 'checks'], checks: file.coldStart?.checks ?? [] },
  ...listTaskEntries(file).map(({ path, task }) => ({
    path: [...path, 'checks'],
    checks: task.checks,
  })),
  ...file.drills.flatMap((drill, index) =>
    (['then', 'never', 'after'] as const).map((key) => ({
      path: ['drills', index, key],
      checks: drill[key] ?? [],
    })),
  ),
];

/**
 * An entry in the lesson list of course.yaml: the id of a lesson in the same course, or
 * COURSE/LESSON for a lesson of a built-in course.
 */
const lessonReference = z
  .string()
  .regex(
    /^([a-z][a-z0-9-]*\/)?[a-z][a-z0-9-]*$/,
    'expected a lesson id, or COURSE/LESSON for a lesson of a built-in course',
  );

/**
 * Returns whether a string is a well-formed entry for the lesson list of course.yaml: a lesson id
 * such as "quorum", or a built-in course and a lesson id, such as "pacemaker/quorum".
 */
export const isLessonReference = (text: string): boolean => lessonReference.safeParse(text).success;

/**
 * Extracts the lesson id from an entry in the lesson list of course.yaml. For example, both
 * "pacemaker/quorum" and "quorum" give "quorum".
 */
export const parseLessonId = (reference: string): string =>
  reference.slice(reference.indexOf('/') + 1);

const partSchema = z.strictObject({
  title: text,
  /** The id of the part's first lesson. The part ends where the next one starts. */
  from: id,
  /** If true, the lessons do not continue from each other. See `listConflictingLessons`. */
  optional: z.boolean().default(false),
  /** Markdown that says what the learner has built at the end of the part. */
  summary: z.string().trim().default(''),
});

export type Part = z.infer<typeof partSchema>;

/** The schema of course.yaml. */
export const courseSchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  track: id,
  title: text,
  /**
   * The minimum halab version. It must have three parts, because YAML reads 0.10 as the number 0.1.
   */
  halab: z.coerce
    .string()
    .regex(/^\d+\.\d+\.\d+$/, 'expected the minimum halab version, such as 0.1.0')
    .optional(),
  topology: z.optional(topologySchema),
  lessons: z.array(lessonReference).min(1),
  parts: z.array(partSchema).default([]),
});

export interface Course {
  /** The name of the course directory, which is also the value of `--course`. */
  readonly name: string;
  readonly track: string;
  readonly title: string;
  /** The number of VMs in the lab that the course was loaded for. */
  readonly machineCount: number;
  /** The memory of the smallest node in MiB. Undefined if the course was loaded without a lab. */
  readonly memory?: number | undefined;
  readonly lessons: readonly Lesson[];
  /** Use `listParts` to get the lessons of each part. */
  readonly parts?: readonly Part[];
}

/**
 * A lesson resolved for one lab: variables are expanded, machine selectors are replaced by names,
 * and anything that needs a larger lab is omitted.
 */
export interface Lesson {
  readonly id: string;
  readonly title: string;
  readonly minutes: number;
  /** The number of VMs that the lesson needs. */
  readonly machines: number;
  /** The purpose of the last VM that the lesson needs. Completes "The third VM is …". */
  readonly extraMachine?: string | undefined;
  /** The minimum memory of each node in MiB. Undefined if the lesson runs in any lab. */
  readonly memory?: number | undefined;
  readonly requires: readonly string[];
  readonly entry: readonly CheckSpec[];
  /** The setup scripts that halab runs when the lesson starts, or null if there are none. */
  readonly start: { readonly description: string; readonly steps: readonly SolutionStep[] } | null;
  readonly tasks: readonly Task[];
  readonly drills: readonly Drill[];
  readonly challenge?: Challenge;
  readonly takeaways: readonly string[];
  readonly manPages: readonly string[];
  readonly text: LessonText;
}

/** The sections of lesson.md, as Markdown with the markers of `course/text/layers.ts`. */
export interface LessonText {
  readonly intro: string;
  /** The text of each task and of the challenge, by task id. See `selectSolutionSections`. */
  readonly tasks: Readonly<Record<string, string>>;
  /** The text that halab shows only after a task has passed, by task id. */
  readonly taskDebriefs: Readonly<Record<string, string>>;
  /** The text of each drill that has one, by drill id. */
  readonly drills: Readonly<Record<string, string>>;
  /** The text that halab shows only after a drill has run, by drill id. */
  readonly drillDebriefs: Readonly<Record<string, string>>;
  /** The text that halab shows when the lesson is finished, or '' if the lesson has none. */
  readonly summary: string;
}

export interface Task {
  readonly id: string;
  readonly title: string;
  /** How long the cluster may take to settle. */
  readonly timeoutSeconds: number;
  /**
   * Marks a task that later lessons do not depend on. The exercises of a lesson, taken together,
   * leave the VMs unchanged, so a reset to a later lesson skips them.
   */
  readonly exercise: boolean;
  /** False if a jump to a later lesson may continue right after the solution, without checks. */
  readonly wait?: boolean | undefined;
  readonly checks: readonly CheckSpec[];
  /** The checks that take seconds. They are evaluated only after all of `checks` have passed. */
  readonly expensiveChecks: readonly CheckSpec[];
  readonly hints: readonly string[];
  readonly solution: Readonly<Record<Flavour, readonly SolutionStep[]>>;
  readonly undo: readonly UndoStep[];
}

/** An optional task after a lesson. halab discards its changes to the VMs when it ends. */
export interface Challenge extends Task {
  /** The scripts that halab runs when the challenge starts. */
  readonly setup: readonly SolutionStep[];
}

/** A bash script that runs as root on each of the listed machines. */
export interface SolutionStep {
  /** Machine names. A task's solution can also have `active` or `idle` (see `CommandTarget`). */
  readonly on: readonly string[];
  readonly run: string;
}

/** A script that breaks one condition of a task, to prove that the task's checks can fail. */
export interface UndoStep extends SolutionStep {
  readonly description: string;
  /**
   * A script that reverts `run` on the same machines, or `REDO_CONFIGURATION`. If undefined, all
   * VMs are restored from a checkpoint instead.
   */
  readonly redo?: string | undefined;
}

/** The value of `redo` that restores the cluster configuration instead of running a script. */
export const REDO_CONFIGURATION = 'configuration';

/** A test of the learner's cluster that must pass before the lesson is finished. */
export type Drill = FaultDrill | ColdStartTrial;

type CommonDrillKey = 'id' | 'title' | 'active' | 'after';

/**
 * A drill without a fault. It boots all VMs from their disks, waits for the checks in `after`, and
 * tests the service on each of `nodes`.
 */
export interface ColdStartTrial
  extends Pick<FaultDrill, CommonDrillKey>,
    Partial<Record<Exclude<keyof FaultDrill, CommonDrillKey>, undefined>> {
  /** The scripts that start whatever the lesson starts by hand. */
  readonly start: readonly SolutionStep[];
  readonly client: z.infer<typeof coldStartSchema>['client'];
  /** The script with which the active node gives up the service, instead of the built-in one. */
  readonly leave?: string | undefined;
  readonly nodes: readonly string[];
}

export interface FaultDrill {
  readonly id: string;
  readonly title: string;
  /** The task after which halab offers the drill. By default, drills follow the last task. */
  readonly follows?: string | undefined;
  readonly question?: Question | undefined;
  readonly fault: Fault;
  /** The resource or address whose location defines the active node. */
  readonly active?: z.infer<typeof activeNodeSchema> | undefined;
  readonly outage?: OutageSpec;
  readonly timeoutSeconds: number;
  /** How long the `then` checks must keep passing, or null if passing once is enough. */
  readonly holdSeconds: number | null;
  /**
   * Scripts that repair what stays broken after the fault is reverted. They must be idempotent. The
   * shell variable `since` holds the time of the fault in Unix seconds.
   */
  readonly repair?: readonly SolutionStep[];
  readonly then: readonly CheckSpec[];
  /**
   * Conditions that must never hold in two consecutive polls, both while the fault is active and
   * while the drill waits for `after`.
   */
  readonly never?: readonly CheckSpec[];
  readonly after: readonly CheckSpec[];
  /**
   * A label for the failure and the service. The failover times page compares drills that have the
   * same label, across courses.
   */
  readonly compare?: string | undefined;
}

/** Describes how a client samples the service during a drill, and the outage that is acceptable. */
export interface OutageSpec {
  /** The address to ping. Exactly one of `ping` and `command` is set. */
  readonly ping?: string;
  readonly command?: string;
  readonly from: string;
  /**
   * The upper limit of the outage. Null means that the outage must last until the fault is
   * reverted.
   */
  readonly maxSeconds: number | null;
  /**
   * The outage must exceed this, as proof that the fault took effect. Null allows no outage at all.
   */
  readonly minSeconds: number | null;
}

/** The fault that a drill injects. `machine` and `parameters` may contain `{{active}}`. */
export interface Fault {
  readonly kind: FaultName;
  readonly machine: string;
  readonly parameters: Readonly<Record<string, string>>;
}
