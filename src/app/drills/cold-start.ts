import type { ClusterState } from '../../cluster/state.ts';
import type { ColdStartTrial } from '../../course/model/lesson.ts';
import { describePowerCut } from '../../lab/lifecycle/tear-down.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { TrialOptions } from '../../trial/cluster-handle.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { Stage, TrialStep } from '../../trial/steps.ts';
import { warnOnFailure } from '../../util/errors.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { deleteCheckpoints, saveCurrentWork } from '../checkpoints/checkpoints.ts';
import type { Session } from '../course/session.ts';
import { internalCheckpoints } from '../lab/checkpoint-file.ts';
import { withSavedWork } from '../saved-work/saved-work.ts';
import type { DrillOutcome } from './result.ts';

/**
 * Boots all VMs from their disks, evaluates the trial's checks, and tests the service on each node.
 * The VMs are always restored afterwards. The caller must hold the lab's lock.
 * @param before The working cluster, whose members and DRBD connections must come back.
 * @throws HalabError if the VMs cannot be saved or restored, or the signal aborts.
 */
export async function runColdStart(
  session: Session,
  coldStart: ColdStartTrial,
  before: ClusterState,
  options: TrialOptions,
): Promise<DrillOutcome> {
  const { emit } = options;
  await deleteCheckpoints(session, [internalCheckpoints.failedColdStart]);
  return withSavedWork(session, { emit }, async () => {
    const steps = listStages(session.lab, coldStart, before);
    const evidence = await runTrial(session, { steps, readsJournals: true }, options);
    const { status, verdicts, overload } = judgeTrial(evidence, session.lab.state.name);
    const powerCuts = evidence.steps.flatMap((step) => step.powerCuts ?? []).map(describePowerCut);
    const fault = ['All machines were shut down and booted from their disks.', ...powerCuts].join(
      ' ',
    );
    const outcome = {
      passed: status === 'passed',
      status,
      fault,
      verdicts,
      overload,
      outage: null,
    };
    if (outcome.passed) return outcome;
    const logs = [...evidence.journals];
    const saved = await warnOnFailure(
      saveCurrentWork(session, internalCheckpoints.failedColdStart, emit, { logs }),
      (text) => emit({ type: 'note', code: 'failure-not-saved', text }),
    );
    return { ...outcome, failure: { logs, canInspect: saved !== null } };
  });
}

function listStages(lab: Lab, coldStart: ColdStartTrial, before: ClusterState): Stage[] {
  const description = 'The start of the cluster';
  const start = coldStart.start.map(
    ({ on, run }): TrialStep => ({ type: 'run', on, script: run, description }),
  );
  const stages: [title: string, emulatedSeconds: number, steps: TrialStep[]][] = [
    [
      'Restarting all machines from their disks',
      70,
      [{ type: 'restart', machines: lab.machines.map(({ name }) => name) }],
    ],
    [
      'Waiting for the cluster to start',
      40,
      [...start, { type: 'expect', phase: 'After the boot', checks: coldStart.after, before }],
    ],
  ];
  for (const index of coldStart.nodes.keys()) {
    const title = `Testing the service on ${index === 0 ? 'one' : 'another'} node`;
    stages.push([title, 15, listServiceSteps(lab, coldStart, index)]);
  }
  return stages.map(([title, seconds, steps], index) => ({
    type: 'stage',
    step: `cold-start-${index}`,
    title,
    estimateSeconds: adaptEstimate(lab.state.accelerator, seconds),
    steps,
  }));
}

/**
 * Lists the steps that test the service on one more node. The nodes that have served never rejoin,
 * so the cluster has to choose a new node each time.
 */
function listServiceSteps(lab: Lab, coldStart: ColdStartTrial, index: number): TrialStep[] {
  const { client, nodes, active = { address: lab.variables.vip } } = coldStart;
  const command = client.command ?? `ping -c 1 -W 2 ${client.ping}`;
  const script = loadShellScript('app/drills/scripts/send-request.sh', { command });
  if (client.from === 'nodes')
    return [{ type: 'expect', request: { from: nodes[index] ?? '', script } }];
  // In a lab that lacks the client's machine, a node is the client.
  const hasClient =
    client.from === 'active' || lab.machines.some(({ name }) => name === client.from);
  const leave: TrialStep = {
    type: 'run',
    on: ['active'],
    script: coldStart.leave ?? loadShellScript('app/drills/scripts/leave.sh'),
    description: 'The switchover',
  };
  return [
    ...(index === 0 ? [] : [leave]),
    {
      type: 'expect',
      service: { active, candidates: nodes, isNew: true },
      request: { from: hasClient ? client.from : 'standby', script },
    },
  ];
}
