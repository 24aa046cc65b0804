import { describeUnreadState } from '../../checks/unknown.ts';
import type { Incident } from '../../course/model/incident.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Plan } from '../../util/plan.ts';
import { describeOverload, readPressure, watchPressure } from '../../util/pressure.ts';
import { runStep } from '../../util/step.ts';
import { withSavedWork } from '../saved-work/saved-work.ts';
import type { Session } from '../session/session.ts';
import { createPlan } from '../session/stages.ts';
import { type GradingOptions, runFailoverTests } from './failover-tests.ts';
import { type Grade, gradeVerdicts, listRequirements } from './requirements.ts';
import { evaluateChecks } from './steps.ts';

/**
 * Grades what can be seen without disturbing the cluster: the service, its records and the
 * cluster's requirements.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export function evaluateRepair(
  session: Session,
  incident: Incident,
  { emit, signal }: GradingOptions,
): Promise<Grade> {
  const requirements = listRequirements(incident);
  const checks = requirements.map(({ check }) => check);
  const failure = ({ status }: Grade) => (status === 'passed' ? null : 'not passed');
  const estimateSeconds = adaptEstimate(session.lab.state.accelerator, 25);
  const step = { step: 'evaluate', title: 'Checking the cluster', estimateSeconds, failure };
  return runStep(emit, step, async () => {
    const { passed, verdicts, state } = await evaluateChecks(session, checks, signal);
    const grade = gradeVerdicts(
      requirements,
      verdicts,
      describeUnreadState(state, session.lab.state.name),
    );
    if (passed || grade.status !== 'passed') return grade;
    return {
      status: 'unknown',
      stage: 'service',
      message: 'The cluster is still changing. Wait a minute and try again.',
    };
  });
}

/** Describes the work of `testRepair`. */
export const planRepairTests = (lab: Lab, { crash }: Incident): Plan =>
  createPlan(lab, [
    { title: 'Save your work', seconds: 10, stepIds: ['checkpoint'], runsOnHost: true },
    ...crash.map((node) => ({
      title: `Cut the power to ${node}`,
      seconds: 120,
      stepIds: ['crash'],
    })),
    { title: 'Move the service', seconds: 40, stepIds: ['switchover'] },
    { title: 'Move the service again', seconds: 40, stepIds: ['switchover'] },
  ]);

/**
 * Grades a repair by crashes and switchovers. Unless the repair passes, the VMs are then restored
 * to how the learner left them. If this process is killed, the next command restores them. The
 * caller must hold the lab's lock.
 * @throws HalabError if the VMs cannot be saved or restored, or the signal aborts.
 */
export async function testRepair(
  session: Session,
  incident: Incident,
  options: GradingOptions,
): Promise<Grade> {
  const shouldKeep = ({ status }: Grade) => status === 'passed';
  return withSavedWork(session, { emit: options.emit, shouldKeep }, () =>
    runTestsOrExplain(session, incident, options),
  );
}

/** Runs the failover tests. A failure of the lab gives the grade `unknown`, not `failed`. */
export async function runTestsOrExplain(
  session: Session,
  incident: Incident,
  options: GradingOptions,
): Promise<Grade> {
  const getWorstPressure = watchPressure(readPressure);
  try {
    const grade = await runFailoverTests(session, incident, options);
    const overload = describeOverload(getWorstPressure());
    return grade.status === 'passed' || overload === null
      ? grade
      : { ...grade, message: `${grade.message} ${overload}` };
  } catch (error) {
    getWorstPressure();
    if (!(error instanceof HalabError) || error.exitCode === ExitCode.interrupted) throw error;
    const message = `${error.message} ${error.reason ?? ''}`.trim();
    return { status: 'unknown', stage: 'switchover', message };
  }
}
