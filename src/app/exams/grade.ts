import { isExpensiveCheck } from '../../checks/index.ts';
import { getNodeNames } from '../../checks/machines.ts';
import {
  type FormattedVerdict,
  findWorst,
  isFailed,
  isUndecided,
  isUnknown,
} from '../../checks/verdict.ts';
import { type Criterion, type Exam, listCriteria } from '../../course/model/exam.ts';
import type { Incident } from '../../course/model/incident.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { TrialOptions } from '../../trial/cluster-handle.ts';
import { type Judgement, judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { TrialStep } from '../../trial/steps.ts';
import { HalabError } from '../../util/errors.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { runStep } from '../../util/step.ts';
import type { CriterionResult } from '../attempts/exam-attempt.ts';
import type { Session } from '../course/session.ts';
import { isClientStopped } from '../incidents/client.ts';
import { runFailoverTests } from '../incidents/failover-tests.ts';
import { evaluateRepair } from '../incidents/grade.ts';
import type { Grade } from '../incidents/requirements.ts';
import type { LabStage } from '../tasks/stages.ts';

// Grades the parts of an exam. The grading disturbs the cluster, and does not put it back. It
// reports the same steps whatever the results are, because those stay hidden until the exam ends.

/** The results of a part, by criterion id. */
type Results = Record<string, CriterionResult>;

const PASSED: CriterionResult = { status: 'passed', evidence: '' };

/** Lists the stages of `gradeCluster` or `gradeIncident`, with the durations for correct work. */
export const listGradingStages = ({ machines }: Lab, content: Exam | Incident): LabStage[] =>
  'ticket' in content
    ? [
        { title: 'Check the cluster', seconds: 25, stepIds: ['grade-repair'] },
        { title: 'Grade the failover', seconds: 120, stepIds: ['grade-failover'] },
      ]
    : [
        { title: 'Reboot the nodes', seconds: 60, stepIds: ['grade-reboot'] },
        { title: 'Grade the cluster', seconds: 70, stepIds: ['grade-criteria'] },
        ...getNodeNames(machines).map((node) => ({
          title: `Grade a power cut of ${node}`,
          seconds: 75,
          stepIds: ['grade-crash'],
        })),
      ];

/** Grades a part of either kind. */
export const gradeWork = (
  session: Session,
  content: Exam | Incident,
  options: TrialOptions,
): Promise<Results> =>
  'ticket' in content
    ? gradeIncident(session, content, options)
    : gradeCluster(session, listCriteria(content), options);

/** Combines two gradings of the same work. The later one only decides what was unknown. */
export function mergeResults(earlier: Results, later: Results): Results {
  const decided = Object.entries(earlier).filter(([, result]) => !isUnknown(result));
  return decided.length === 0 ? later : { ...earlier, ...later, ...Object.fromEntries(decided) };
}

/**
 * Grades the cluster that the learner has built. Reboots all nodes and evaluates every criterion.
 * Then cuts the power to each node whose crash a criterion must survive, and evaluates it again.
 * @throws HalabError if a VM cannot be controlled, or the signal aborts.
 */
export async function gradeCluster(
  session: Session,
  criteria: readonly Criterion[],
  { emit, signal }: TrialOptions,
): Promise<Results> {
  const nodes = getNodeNames(session.lab.machines);
  const run = async (steps: TrialStep[]): Promise<Judgement> =>
    judgeTrial(await runTrial(session, { steps }, { emit, signal }), session.lab.state.name);
  // A criterion must not be graded on VMs that halab has failed to control.
  const control = async (step: TrialStep): Promise<readonly FormattedVerdict[]> => {
    const { status, verdicts } = await run([step]);
    if (status !== 'unknown') return verdicts;
    throw new HalabError('halab could not restart the nodes for the grading.', {
      reason: verdicts.map(({ evidence }) => evidence).join(' '),
      next: 'Your work is saved. Submit it again when the host is less busy.',
    });
  };
  const reboot = await runStep(emit, { step: 'grade-reboot', title: 'Rebooting the nodes' }, () =>
    control({ type: 'restart', machines: nodes }),
  );
  const afterReboot = 'After the reboot';
  const results = await runStep(
    emit,
    { step: 'grade-criteria', title: 'Reading the state of the cluster' },
    async () => scoreCriteria(criteria, await run([expectCriteria(criteria)]), afterReboot, reboot),
  );
  const listPassing = (): Criterion[] =>
    criteria.filter(({ id }) => results[id]?.status === 'passed');
  const healthy = listPassing();
  await runStep(emit, { step: 'grade-slow', title: 'Running the slower checks' }, async () => {
    for (const { id, checks } of healthy) {
      if (!checks.some(isExpensiveCheck)) continue;
      const { verdicts, overload } = await run([{ type: 'check', checks }]);
      results[id] = summarizeVerdicts(verdicts, afterReboot, overload);
    }
  });
  let hasCrashed = false;
  const gradeCrash = async (node: string): Promise<void> => {
    const tested = listPassing().filter(({ survivesCrash }) =>
      Array.isArray(survivesCrash) ? survivesCrash.includes(node) : survivesCrash,
    );
    if (tested.length === 0) return;
    // The previous node must rejoin first. If it does not, this crash shows the consequence.
    if (hasCrashed) {
      await control({ type: 'power-on' });
      await run([expectCriteria(healthy)]);
    }
    hasCrashed = true;
    const crash = await run([
      { type: 'fault', kind: 'power-off', on: node },
      expectCriteria(tested),
    ]);
    Object.assign(results, scoreCriteria(tested, crash, `After ${node} lost power`));
  };
  for (const node of nodes) {
    const step = { step: 'grade-crash', title: `Grading a power cut of ${node}` };
    await runStep(emit, step, () => gradeCrash(node));
  }
  return results;
}

const listQuickChecks = (criteria: readonly Criterion[]) =>
  criteria.flatMap(({ id, checks }) =>
    checks.filter((check) => !isExpensiveCheck(check)).map((check) => ({ id, check })),
  );

const expectCriteria = (criteria: readonly Criterion[]): TrialStep => ({
  type: 'expect',
  checks: listQuickChecks(criteria).map(({ check }) => check),
});

/**
 * Gives each criterion its share of a trial that ends with `expectCriteria`.
 * @param occasion Says when the checks ran, such as "After the reboot".
 * @param earlier The verdicts of an earlier step, which explain why a check has no result.
 */
function scoreCriteria(
  criteria: readonly Criterion[],
  { steps, overload }: Judgement,
  occasion: string,
  earlier: readonly FormattedVerdict[] = [],
): Results {
  const entries = listQuickChecks(criteria);
  const { own = null, checks = [], explainsChecks = false } = steps.at(-1) ?? {};
  const score = ({ id, survivesCrash }: Criterion): CriterionResult => {
    const verdicts = checks.filter((_, index) => entries[index]?.id === id);
    if (isUndecided(verdicts))
      return summarizeVerdicts([...earlier, ...verdicts], occasion, overload);
    // A cluster that has not settled costs only the criteria that are about its availability.
    const isAffected = explainsChecks
      ? verdicts.some(isFailed) && survivesCrash
      : survivesCrash || checks.length < entries.length;
    return summarizeVerdicts(own && isAffected ? [own, ...verdicts] : verdicts, occasion, overload);
  };
  return Object.fromEntries(criteria.map((criterion) => [criterion.id, score(criterion)]));
}

function summarizeVerdicts(
  verdicts: readonly FormattedVerdict[],
  occasion: string,
  overload: string | null,
): CriterionResult {
  const worst = findWorst(verdicts);
  if (worst === undefined) return PASSED;
  // The output of a command, unlike other evidence, need not say what was required.
  const isCommand = isFailed(worst) && worst.expected.code === 'command.expected';
  const subject = isCommand ? `The check "${worst.expectation}" failed. ` : '';
  const evidence = `${occasion}: ${stripControlChars(subject + worst.evidence)}`;
  const isExcused = isUnknown(worst) && overload !== null;
  return { status: worst.status, evidence: isExcused ? `${evidence} ${overload}` : evidence };
}

/**
 * Grades the repair of an incident.
 * @throws HalabError (exit 130) if the signal aborts.
 */
async function gradeIncident(
  session: Session,
  incident: Incident,
  { emit, signal }: TrialOptions,
): Promise<Results> {
  // The steps of an incident's own grading would show the learner which of them failed.
  const options = { emit: () => {}, signal };
  const toResult = async (grade: Grade): Promise<CriterionResult> => {
    if (grade.status === 'passed') return PASSED;
    // halab never stops the client, so the learner or the submitted work did.
    if (
      grade.status === 'unknown' &&
      (await isClientStopped(session.shell, incident.cluster.clientMachine))
    )
      return { status: 'failed', evidence: 'The client was stopped during the grading.' };
    return { status: grade.status, evidence: grade.message };
  };
  const evaluation = { step: 'grade-repair', title: 'Checking the cluster' };
  const repair = await toResult(
    await runStep(emit, evaluation, () => evaluateRepair(session, incident, options)),
  );
  return runStep<Results>(
    emit,
    { step: 'grade-failover', title: 'Grading the failover' },
    async () => {
      if (repair.status === 'unknown') return { repair, failover: repair };
      if (repair.status === 'failed') return { repair };
      return {
        repair,
        failover: await toResult(await runFailoverTests(session, incident, options)),
      };
    },
  );
}
