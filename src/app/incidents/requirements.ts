import { type CheckSpec, isExpensiveCheck } from '../../checks/index.ts';
import { type FormattedVerdict, findWorst } from '../../checks/verdict.ts';
import { CLIENT_STAGE, type Incident, type IncidentCluster } from '../../course/model/incident.ts';
import { buildRecordsCheck, buildRunningCheck, buildServedCheck } from './client.ts';

/** The result of grading a repair. `unknown` means that the repair could not be checked. */
export type Grade =
  | { readonly status: 'passed' }
  | {
      readonly status: 'failed' | 'unknown';
      /** The requirement or test that did not pass. It may reveal the cause, so never show it. */
      readonly stage: string;
      /** What the learner is told. It describes a symptom, and never the cause. */
      readonly message: string;
      /** What the check observed, for the incident's author. It may reveal the cause. */
      readonly evidence?: string | undefined;
    };

/** One check of the grading, and the grade that results if it fails. */
export interface Requirement {
  readonly check: CheckSpec;
  readonly stage: string;
  readonly refusal: string;
}

/** Lists the checks that a working cluster passes, without those that take seconds. */
export const listHealthChecks = ({ requirements, clientMachine }: IncidentCluster): CheckSpec[] => [
  buildServedCheck(clientMachine),
  ...requirements.flatMap(({ checks }) => checks).filter((check) => !isExpensiveCheck(check)),
];

/** This predicts no failure, because a wrong repair can also disable what caused the symptom. */
const CAUSE_REFUSAL =
  'The cause has not been fully repaired, or the repair has weakened something that the cluster needs.';

/**
 * Lists what a repair must achieve, in the order in which failures are reported. A requirement that
 * the cause itself violates comes last and gets a general refusal.
 */
export function listRequirements({ cluster, violates, resolved }: Incident): Requirement[] {
  const expand = (stage: string, refusal: string, checks: readonly CheckSpec[]): Requirement[] =>
    checks.map((check) => ({ check, stage, refusal }));
  const { clientMachine } = cluster;
  const hidden = cluster.requirements.filter(({ id }) => violates.includes(id));
  const visible = cluster.requirements.filter(({ id }) => !violates.includes(id));
  const requirements = [
    ...expand(
      CLIENT_STAGE,
      `The client is not running. Start it on ${clientMachine}: sudo systemctl start client`,
      [buildRunningCheck(clientMachine)],
    ),
    ...expand('service', 'The service does not answer the client.', [
      buildServedCheck(clientMachine),
    ]),
    ...expand('records', 'The service does not return every record that it has acknowledged.', [
      buildRecordsCheck(clientMachine),
    ]),
    ...visible.flatMap(({ id, refusal, checks }) => expand(id, refusal, checks)),
    ...expand('cause', CAUSE_REFUSAL, [...hidden.flatMap(({ checks }) => checks), ...resolved]),
  ];
  // This is the order of a task's verdicts.
  return [
    ...requirements.filter(({ check }) => !isExpensiveCheck(check)),
    ...requirements.filter(({ check }) => isExpensiveCheck(check)),
  ];
}

/**
 * Turns verdicts into a grade.
 * @param verdicts The verdicts of the first requirements, in the same order.
 * @param unknownMessage What the learner is told if no verdict has failed, but one is unknown.
 */
export function gradeVerdicts(
  requirements: readonly Requirement[],
  verdicts: readonly Pick<FormattedVerdict, 'status' | 'evidence'>[],
  unknownMessage: string,
): Grade {
  const results = verdicts.flatMap(({ status, evidence }, index) => {
    const requirement = requirements[index];
    return requirement === undefined ? [] : { ...requirement, status, evidence };
  });
  const worst = findWorst(results);
  if (worst === undefined) return { status: 'passed' };
  const { stage, refusal, evidence } = worst;
  if (worst.status === 'unknown')
    return { status: 'unknown', stage, message: unknownMessage, evidence };
  return {
    status: stage === CLIENT_STAGE ? 'unknown' : 'failed',
    stage,
    message: refusal,
    evidence,
  };
}
