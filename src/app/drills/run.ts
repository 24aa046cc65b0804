import { isSettled } from '../../cluster/idle.ts';
import type { Drill } from '../../course/model/lesson.ts';
import { logEvent } from '../../lab/state/event-log.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { TrialOptions } from '../../trial/cluster-handle.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { Expectation } from '../../trial/steps.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Session } from '../course/session.ts';
import { runColdStart } from './cold-start.ts';
import { runFaultDrill } from './fault-drill.ts';
import type { DrillOutcome, StartState } from './result.ts';

export interface DrillResult extends DrillOutcome {
  readonly drill: string;
  readonly title: string;
}

/**
 * Runs a drill of either form, and logs its result. The caller must hold the lab's lock.
 * @throws HalabError if the drill cannot start, is interrupted or cannot recover the machines.
 */
export async function runDrill(
  session: Session,
  drill: Drill,
  { emit, signal }: TrialOptions,
): Promise<DrillResult> {
  const options = { emit, signal };
  try {
    const start = await waitForStartState(session, drill, options);
    const outcome =
      drill.fault === undefined
        ? await runColdStart(session, drill, start.state, options)
        : await runFaultDrill(session, drill, start, options);
    const result = { drill: drill.id, title: drill.title, ...outcome };
    logDrillResult(session.lab, result);
    return result;
  } catch (error) {
    if (!(error instanceof HalabError) || error.exitCode !== ExitCode.interrupted) throw error;
    throw new HalabError('The drill was interrupted. halab has undone its changes to the VMs.', {
      next: halabCommand(session.lab.state.name, 'drill'),
      exitCode: ExitCode.interrupted,
    });
  }
}

/**
 * Waits until all machines are reachable and the cluster is idle. If the drill needs to know the
 * active node, this also finds that node.
 * @throws HalabError with exit code 3 on a timeout, or with exit code 1 if no node is active.
 */
async function waitForStartState(
  session: Session,
  { title, active }: Drill,
  options: TrialOptions,
): Promise<StartState> {
  const labName = session.lab.state.name;
  const candidates = session.lab.machines.map(({ name }) => name);
  const ready: Expectation = {
    type: 'expect',
    needsAllMachines: true,
    ...(active && { service: { active, candidates } }),
    patience: { timeoutSeconds: 90, idleSeconds: 5 },
  };
  const evidence = await runTrial(session, { steps: [ready] }, options);
  const { state, node = null } = evidence.steps[0] ?? {};
  const reason = judgeTrial(evidence, labName).verdicts[0]?.evidence;
  if (state !== undefined && reason === undefined) return { state, active: node };
  const message = `The drill "${title}" cannot start.`;
  const check = halabCommand(labName, 'check');
  if (state !== undefined && isSettled(state))
    throw new HalabError(message, { reason: `${reason}`, next: check, exitCode: ExitCode.failed });
  throw new HalabError(message, {
    reason: `A drill needs an idle cluster with all machines running. ${reason}`,
    next: `Start the VMs with "${halabCommand(labName, 'up')}", then check your work with "${check}".`,
  });
}

/**
 * Appends a drill's outage measurement and check results to the lab's event log. `halab watch` and
 * the web UI read that log.
 */
export function logDrillResult(lab: Lab, { drill, outage, verdicts }: DrillResult): void {
  const { name } = lab.state;
  if (outage !== null) {
    const { client, samples, lost, seconds, longestSeconds, parts } = outage;
    const answered = samples - lost;
    logEvent(name, {
      type: 'sampled',
      drill,
      client,
      answered,
      lost,
      seconds,
      longestSeconds,
      parts,
    });
  }
  for (const { expectation, status, code, data, evidence } of [
    ...(outage === null ? [] : [outage.verdict]),
    ...verdicts,
  ])
    logEvent(name, { type: 'evaluated', of: { drill }, expectation, status, code, data, evidence });
}
