import { type CheckSpec, isExpensiveCheck } from '../../checks/index.ts';
import { formatMessage } from '../../checks/messages.ts';
import { describeUnreadState } from '../../checks/unknown.ts';
import { findWorst, isFailed } from '../../checks/verdict.ts';
import { CLIENT_STAGE, type Incident, type IncidentCluster } from '../../course/model/incident.ts';
import type { Evidence } from '../../trial/evidence.ts';
import { judgeTrial } from '../../trial/judge.ts';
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
 * Turns the evidence of a trial into a grade. Its message names no check and quotes no output.
 * @param requirements Those of the last step that has run, in the order of its checks.
 * @param describeFailure Returns the message for a failure. It gets the text of the step's own
 * verdict, and the refusal of the first requirement that is not met.
 */
export function gradeTrial(
  evidence: Evidence,
  labName: string,
  requirements: readonly Requirement[],
  describeFailure: (stepText: string, refusal: string | undefined) => string,
): Grade {
  const { status, verdicts, overload } = judgeTrial(evidence, labName);
  if (status === 'passed') return { status };
  const { result, state, verdicts: found = [] } = evidence.steps.at(-1) ?? {};
  const stepText = result ? formatMessage(result, labName) : '';
  const worst = findWorst(found);
  const requirement = worst && requirements[found.indexOf(worst)];
  const grade = { stage: requirement?.stage ?? 'service', evidence: findWorst(verdicts)?.evidence };
  if (status === 'unknown' && overload === null) {
    const message = state && !result ? describeUnreadState(state, labName) : stepText;
    return { ...grade, status, message };
  }
  const text = describeFailure(
    stepText,
    worst && isFailed(worst) ? requirement?.refusal : undefined,
  );
  if (status === 'unknown') return { ...grade, status, message: `${text} ${overload}` };
  return { ...grade, status: grade.stage === CLIENT_STAGE ? 'unknown' : status, message: text };
}
