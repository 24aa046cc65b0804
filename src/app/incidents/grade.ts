import type { Incident } from '../../course/model/incident.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { TrialOptions } from '../../trial/cluster-handle.ts';
import { runTrial } from '../../trial/run.ts';
import type { Plan } from '../../util/plan.ts';
import { runStep } from '../../util/step.ts';
import type { Session } from '../course/session.ts';
import { withSavedWork } from '../saved-work/saved-work.ts';
import { createPlan } from '../tasks/stages.ts';
import { runFailoverTests } from './failover-tests.ts';
import { type Grade, gradeTrial, listRequirements } from './requirements.ts';

/**
 * Grades what can be seen without disturbing the cluster: the service, its records and the
 * cluster's requirements.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export function evaluateRepair(
  session: Session,
  incident: Incident,
  { emit, signal }: TrialOptions,
): Promise<Grade> {
  const requirements = listRequirements(incident);
  const checks = requirements.map(({ check }) => check);
  const failure = ({ status }: Grade) => (status === 'passed' ? null : 'not passed');
  const estimateSeconds = adaptEstimate(session.lab.state.accelerator, 25);
  const step = { step: 'evaluate', title: 'Checking the cluster', estimateSeconds, failure };
  return runStep(emit, step, async () => {
    const evidence = await runTrial(
      session,
      { steps: [{ type: 'check', checks }] },
      { emit, signal },
    );
    const labName = session.lab.state.name;
    return gradeTrial(evidence, labName, requirements, (stepText, refusal) => refusal ?? stepText);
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
  options: TrialOptions,
): Promise<Grade> {
  const shouldKeep = ({ status }: Grade) => status === 'passed';
  return withSavedWork(session, { emit: options.emit, shouldKeep }, () =>
    runFailoverTests(session, incident, options),
  );
}
