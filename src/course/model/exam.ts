import * as z from 'zod';
import { checkSchema } from '../../checks/index.ts';
import { nodesSchema } from '../../checks/machine-selector.ts';
import {
  type Incident,
  type ReferenceSteps,
  referenceStepsSchema,
  stepsSchema,
} from './incident.ts';
import { idSchema, LESSON_FORMAT, stepSchema, textSchema } from './lesson.ts';
import { levels } from './levels.ts';
import { valuesSchema } from './values-schema.ts';

// The schema of the files in a course's `exams` directory. See docs/authors/exams.md.

const MAX_POINTS = 1000;

const criterionSchema = z.strictObject({
  id: idSchema,
  /** What the report says was required, in one sentence. */
  description: textSchema,
  points: z.int().min(1).max(MAX_POINTS),
  /** The checks must also pass while each listed node, or each node if true, is powered off. */
  survivesCrash: z.union([z.boolean(), nodesSchema]).default(false),
  checks: z.array(checkSchema).min(1),
});

const objectiveSchema = z.strictObject({
  title: textSchema,
  /** The lesson that teaches this objective. */
  lesson: idSchema,
  syllabus: z.array(z.string()).optional(),
  /** The requirements, in Markdown. They say what to achieve, and not how. */
  text: textSchema,
  criteria: z.array(criterionSchema).min(1),
});

/** The schema of exams/NAME.yaml. */
export const examFileSchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  title: textSchema,
  /** The time for all parts together. */
  minutes: z.int().min(1).max(1440),
  passPercent: z.int().min(1).max(100),
  /** The lessons whose solutions prepare the VMs. */
  requires: z.array(idSchema).min(1),
  /** Steps that run after those solutions. */
  setup: z.array(stepSchema).default([]),
  values: valuesSchema.default({}),
  /** Describes the VMs as the learner finds them, in Markdown. */
  intro: textSchema,
  objectives: z.array(objectiveSchema).min(1),
  /** The incidents that follow the objectives. Each has two criteria, which share its points. */
  incidents: z
    .array(z.strictObject({ level: z.enum(levels), points: z.int().min(2).max(MAX_POINTS) }))
    .max(10),
  solution: referenceStepsSchema,
  /** Changes to the solution, each with the criteria that must fail because of it. */
  mistakes: z
    .array(
      z.strictObject({
        description: textSchema,
        loses: z.array(idSchema).min(1),
        steps: stepsSchema,
      }),
    )
    .min(1),
});

export type ExamFile = z.infer<typeof examFileSchema>;

/** A set of checks that earns its points only if all of them pass. */
export type Criterion = z.infer<typeof criterionSchema>;

/** An exam, with the values and the incidents of one seed. */
export interface Exam extends Omit<ExamFile, 'format' | 'values' | 'incidents' | 'solution'> {
  /** The name of the file without ".yaml". */
  readonly id: string;
  readonly course: string;
  readonly incidents: readonly { readonly incident: Incident; readonly points: number }[];
  readonly solution: ReferenceSteps;
}

export const listCriteria = ({ objectives }: Pick<Exam, 'objectives'>): Criterion[] =>
  objectives.flatMap(({ criteria }) => criteria);
