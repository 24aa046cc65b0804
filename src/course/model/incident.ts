import * as z from 'zod';
import { activeNodeSchema, type CheckSpec, checkSchema } from '../../checks/index.ts';
import {
  createMachineSchema,
  machineSelectorSchema,
  nodesSchema,
} from '../../checks/machine-selector.ts';
import type { Flavour } from './flavours.ts';
import { idSchema, LESSON_FORMAT, stepSchema, textSchema } from './lesson.ts';
import { levels } from './levels.ts';
import { valuesSchema } from './values-schema.ts';

// The schemas of the files in a course's `incidents` directory. See docs/authors/incidents.md.

const checksSchema = z.array(checkSchema).min(1);
const nodeSchema = nodesSchema.element;

/** The stages of the grading that every cluster has. Requirements add their own ids. */
export const builtInStages = ['service', 'records', 'cause', 'crash', 'switchover'] as const;

/** The stage that verifies the client itself. Without the client, nothing can be graded. */
export const CLIENT_STAGE = 'client';

const clusterSchema = z.strictObject({
  /** What a new colleague would be told about the cluster, in Markdown. */
  description: textSchema,
  /** The lessons whose solutions build the cluster. */
  requires: z.array(idSchema).min(1),
  setup: z.array(stepSchema).default([]),
  /** Scripts for the client VM. `write` stores `$record`, and `read` prints all stored records. */
  client: z.strictObject({ write: textSchema, read: textSchema }),
  /** Identifies the active node, for a cluster whose resources run on several nodes. */
  active: activeNodeSchema.optional(),
  /** Scripts for the active node. `leave` hands the service over, and `rejoin` runs afterwards. */
  switchover: z.strictObject({ leave: textSchema, rejoin: textSchema.optional() }),
  requirements: z
    .array(z.strictObject({ id: idSchema, refusal: textSchema, checks: checksSchema }))
    .min(1),
});

/** The schema of incidents/clusters.yaml. */
export const clustersFileSchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  clusters: z.record(idSchema, clusterSchema),
});

const ticketSchema = z.strictObject({
  title: textSchema,
  cluster: idSchema,
  /** The report, in Markdown. It describes the symptom only. */
  text: textSchema,
  /** The checks that pass once the reported symptom has appeared. */
  symptom: checksSchema,
});

/** The schema of incidents/tickets.yaml. */
export const ticketsFileSchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  tickets: z.record(idSchema, ticketSchema),
});

const incidentStepSchema = z
  .strictObject({
    on: machineSelectorSchema.optional(),
    run: textSchema.optional(),
    'power-off': createMachineSchema().optional(),
    'power-on': createMachineSchema().optional(),
    'wait-for': checksSchema.optional(),
  })
  .refine(
    (step) =>
      ['on,run', 'power-off', 'power-on', 'wait-for'].includes(Object.keys(step).sort().join()),
    'expected the keys "on" and "run", or exactly one of "power-off", "power-on" and "wait-for"',
  );
export const stepsSchema = z.array(incidentStepSchema).min(1);

/** A reference repair or solution: steps for each cluster tool, or the same steps for both. */
export const referenceStepsSchema = z
  .strictObject({
    common: stepsSchema.optional(),
    pcs: stepsSchema.optional(),
    crmsh: stepsSchema.optional(),
  })
  .refine(
    (steps) => ['common', 'crmsh,pcs'].includes(Object.keys(steps).sort().join()),
    'expected separate steps under the keys "pcs" and "crmsh", or a single list under the key "common"',
  );

/** The steps of a reference repair or solution, by cluster tool. */
export type ReferenceSteps = Readonly<Record<Flavour, readonly IncidentStep[]>>;

export const resolveReferenceSteps = ({
  common,
  pcs,
  crmsh,
}: z.infer<typeof referenceStepsSchema>): ReferenceSteps => ({
  pcs: common ?? pcs ?? [],
  crmsh: common ?? crmsh ?? [],
});

/** The schema of incidents/NAME.yaml. */
export const incidentFileSchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  /** Names the cause. The learner sees it only in the debrief. */
  title: textSchema,
  ticket: idSchema,
  level: z.enum(levels),
  /** The lesson that teaches what the repair needs. An exam report refers to it. */
  lesson: idSchema,
  /** Template variables, each with the values from which the seed selects one. */
  values: valuesSchema.default({}),
  plant: stepsSchema,
  /** The resources whose operations time out because of the cause. Other timeouts are cleared. */
  timesOut: z.array(textSchema).default([]),
  /** The requirements that the cause itself violates. Their refusals would reveal the cause. */
  violates: z.array(idSchema).default([]),
  /** Further checks, for a cause that a switchover or a crash would not expose. */
  resolved: z.array(checkSchema).default([]),
  /** The nodes that the grading powers off, one after the other. */
  crash: z.array(nodeSchema).default([]),
  hints: z
    .array(textSchema)
    .length(3, 'expected three hints: where to look, the cause, the repair'),
  repair: referenceStepsSchema,
  /** Correct repairs that differ from the reference. The smoke test verifies that each passes. */
  otherRepairs: z
    .array(z.strictObject({ description: textSchema, steps: stepsSchema }))
    .default([]),
  wrongFixes: z
    .array(z.strictObject({ description: textSchema, refusedBy: idSchema, steps: stepsSchema }))
    .min(1),
  debrief: z.strictObject({
    /**
     * Commands whose output points to the cause. In `output`, "..." stands for any text. The smoke
     * test compares it with the real output.
     */
    evidence: z
      .array(z.strictObject({ on: createMachineSchema(), run: textSchema, output: textSchema }))
      .min(1),
    cause: textSchema,
    prevention: textSchema,
    /** A public report of this failure, or the manual that describes it. */
    source: z.url({ protocol: /^https?$/ }),
  }),
});

export type IncidentStep = z.infer<typeof incidentStepSchema>;
export type IncidentFile = z.infer<typeof incidentFileSchema>;

/** A working cluster that incidents break, and the requirements that it must meet again. */
export type IncidentCluster = z.infer<typeof clusterSchema> & {
  readonly id: string;
  /** The machine that runs the client. */
  readonly clientMachine: string;
};

/** A user's report of a symptom. Several incidents can share one ticket. */
export type Ticket = Omit<z.infer<typeof ticketSchema>, 'cluster'> & { readonly id: string };

/** One cause of a ticket, with the variables of one seed expanded. */
export interface Incident
  extends Omit<IncidentFile, 'format' | 'ticket' | 'values' | 'repair' | 'resolved'> {
  /** The name of the file without ".yaml". It usually reveals the cause. */
  readonly id: string;
  readonly course: string;
  readonly ticket: Ticket;
  readonly cluster: IncidentCluster;
  /** The node that runs the service before the cause is planted. */
  readonly primary: string;
  readonly resolved: readonly CheckSpec[];
  readonly repair: ReferenceSteps;
}
