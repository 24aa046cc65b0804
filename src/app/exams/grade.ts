import { isExpensiveCheck } from '../../checks/index.ts';
import { getNodeNames } from '../../checks/machines.ts';
import { type FormattedVerdict, findWorst, isPassed, isUnknown } from '../../checks/verdict.ts';
import { type Criterion, type Exam, listCriteria } from '../../course/model/exam.ts';
import type { Incident } from '../../course/model/incident.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { powerOff, restartFromDisks, tryPowerOn } from '../../trial/power.ts';
import { describeOverload, readPressure, watchPressure } from '../../util/pressure.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { runStep } from '../../util/step.ts';
import type { CriterionResult } from '../attempts/exam-attempt.ts';
import { isClientStopped } from '../incidents/client.ts';
import type { GradingOptions } from '../incidents/failover-tests.ts';
import { evaluateRepair, runTestsOrExplain } from '../incidents/grade.ts';
import type { Grade } from '../incidents/requirements.ts';
import { evaluateChecks } from '../incidents/steps.ts';
import type { Session } from '../session/session.ts';
import type { LabStage } from '../session/stages.ts';
import { waitWhileBusy } from '../session/wait-while-busy.ts';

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

/** The stall percentage at or above which a correct cluster may miss its own timeouts. */
const SATURATED_PERCENT = 90;

/** Grades a part of either kind. On a saturated host, a criterion that does not pass is unknown. */
export async function gradeWork(
  session: Session,
  content: Exam | Incident,
  options: GradingOptions,
): Promise<Results> {
  const getWorstPressure = watchPressure(readPressure);
  const grading =
    'ticket' in content
      ? gradeIncident(session, content, options)
      : gradeCluster(session, listCriteria(content), options);
  const results = await grading.finally(getWorstPressure);
  const overload = describeOverload(getWorstPressure(), SATURATED_PERCENT);
  if (overload === null) return results;
  // The failover of an incident has no result if its repair has failed.
  const ids = 'ticket' in content ? ['repair', 'failover'] : Object.keys(results);
  const unknown: CriterionResult = { status: 'unknown', evidence: overload };
  return Object.fromEntries(
    ids.map((id) => [id, results[id]?.status === 'passed' ? PASSED : unknown]),
  );
}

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
  { emit, signal }: GradingOptions,
): Promise<Results> {
  const nodes = getNodeNames(session.lab.machines);
  const rebooted = session.lab.machines.filter(({ name }) => nodes.includes(name));
  // The checks report a node that does not boot.
  await runStep(emit, { step: 'grade-reboot', title: 'Rebooting the nodes' }, () =>
    restartFromDisks(session, rebooted, signal),
  );
  const afterReboot = 'After the reboot';
  const results = await runStep(
    emit,
    { step: 'grade-criteria', title: 'Reading the state of the cluster' },
    () => evaluateCriteria(session, criteria, afterReboot, signal),
  );
  const listPassing = (): Criterion[] =>
    criteria.filter(({ id }) => results[id]?.status === 'passed');
  const healthy = listPassing();
  await runStep(emit, { step: 'grade-slow', title: 'Running the slower checks' }, async () => {
    for (const { id, checks } of healthy) {
      if (!checks.some(isExpensiveCheck)) continue;
      const { verdicts } = await evaluateChecks(session, checks, signal);
      results[id] = summarizeVerdicts(verdicts, afterReboot);
    }
  });
  let hasCrashed = false;
  const gradeCrash = async (node: string): Promise<void> => {
    const tested = listPassing().filter(({ survivesCrash }) =>
      Array.isArray(survivesCrash) ? survivesCrash.includes(node) : survivesCrash,
    );
    if (tested.length === 0) return;
    if (hasCrashed) {
      // The previous node must rejoin first. If it does not, this crash shows the consequence.
      await tryPowerOn(session, nodes, signal);
      await evaluateCriteria(session, healthy, afterReboot, signal);
    }
    await powerOff(session, node);
    hasCrashed = true;
    const afterCrash = `After ${node} lost power`;
    Object.assign(results, await evaluateCriteria(session, tested, afterCrash, signal));
  };
  for (const node of nodes) {
    const step = { step: 'grade-crash', title: `Grading a power cut of ${node}` };
    await runStep(emit, step, () => gradeCrash(node));
  }
  return results;
}

/**
 * Waits until the criteria pass or the cluster stays idle. Skips their expensive checks.
 * @param occasion Says when the checks ran, such as "After the reboot".
 */
async function evaluateCriteria(
  session: Session,
  criteria: readonly Criterion[],
  occasion: string,
  signal: AbortSignal | undefined,
): Promise<Results> {
  const entries = criteria.flatMap(({ id, checks }) =>
    checks.filter((check) => !isExpensiveCheck(check)).map((check) => ({ id, check })),
  );
  const checks = entries.map(({ check }) => check);
  const { verdicts } = await waitWhileBusy(session, checks, (all) => all.every(isPassed), signal);
  return Object.fromEntries(
    criteria.map(({ id }) => {
      const own = verdicts.filter((_, index) => entries[index]?.id === id);
      return [id, summarizeVerdicts(own, occasion)];
    }),
  );
}

function summarizeVerdicts(
  verdicts: readonly FormattedVerdict[],
  occasion: string,
): CriterionResult {
  const worst = findWorst(verdicts);
  if (worst === undefined) return PASSED;
  return { status: worst.status, evidence: `${occasion}: ${stripControlChars(worst.evidence)}` };
}

/**
 * Grades the repair of an incident.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function gradeIncident(
  session: Session,
  incident: Incident,
  { emit, signal }: GradingOptions,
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
        failover: await toResult(await runTestsOrExplain(session, incident, options)),
      };
    },
  );
}
