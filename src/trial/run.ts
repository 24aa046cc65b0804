import { setMaxListeners } from 'node:events';
import { evaluateCheck, isExpensiveCheck } from '../checks/index.ts';
import { getReachableMachines } from '../checks/machines.ts';
import { formatMessage } from '../checks/messages.ts';
import { failed, isPassed, unknown, type Verdict } from '../checks/verdict.ts';
import { readEarlyRejoin } from '../cluster/stacks/pacemaker/early-rejoin.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatFenceEvent } from '../lab/engine/engine.ts';
import { HalabError } from '../util/errors.ts';
import { forEachMachine } from '../util/for-each-machine.ts';
import { watchLoadPerCore } from '../util/host-speed.ts';
import { throwIfAborted } from '../util/interruption.ts';
import { stripControlChars } from '../util/sanitize.ts';
import { loadShellScript } from '../util/shell-script.ts';
import { runStep } from '../util/step.ts';
import { waitFor } from '../util/wait.ts';
import {
  applyFault,
  powerOnMachines,
  restartMachines,
  revertFaults,
  runCommand,
} from './actions.ts';
import { abortOn, type Cluster, type TrialOptions } from './cluster-handle.ts';
import { listTrialFaults, type TrialContext } from './context.ts';
import type { Evidence, StepEvidence, StepOutcome } from './evidence.ts';
import { waitForExpectation } from './expectation.ts';
import { findEndedFault, findMissingEffect, forgetFaults } from './faults/plain.ts';
import { revertDrillFaults } from './faults/revert.ts';
import { getBanSeconds } from './health.ts';
import { judgeNever } from './judge.ts';
import { startMeasurement } from './measurement.ts';
import { message, toProblem } from './messages.ts';
import { hasGoneDown, readBootId } from './power.ts';
import { evaluateTask } from './settle.ts';
import type { CheckStep, ClientWait, NodeView, Stage, Trial, TrialStep } from './steps.ts';

const POLL_INTERVAL_MS = 2000;
/** A trial does not wait for a longer `failure-timeout`. */
const MAX_BAN_SECONDS = 900;
/** How long a "check" step waits for a cluster that is still busy. */
const CHECK_TIMEOUT_SECONDS = 45;

/** The context, and the evidence that only this file adds to. */
interface Run extends TrialContext {
  readonly steps: StepEvidence[];
  readonly never: Verdict[][];
}

const listSteps = (steps: readonly TrialStep[]): TrialStep[] =>
  steps.flatMap((step) => (step.type === 'stage' ? listSteps(step.steps) : step));

/**
 * Runs the steps of a trial, and returns what has happened. `judgeTrial` turns that into verdicts.
 * A step in which halab cannot control a VM ends the trial with an unknown result.
 *
 * The fault of a drill is always reverted. Any other trial leaves the VMs as its last step has left
 * them, so the caller must restore or discard them. Unless all steps are expectations, the caller
 * must hold the lab's lock.
 * @throws HalabError if the client cannot run, a drill cannot inject its fault or recover the
 * machines, or the signal aborts (exit 130).
 */
export async function runTrial(
  cluster: Cluster,
  trial: Trial,
  options: TrialOptions,
): Promise<Evidence> {
  const startMs = performance.now();
  const knownFenceEvents = cluster.engine.getFenceEvents().length;
  const steps = listSteps(trial.steps);
  const run = await createRun(cluster, trial, options);
  let evidence: Pick<Evidence, 'client' | 'loadPerCore'>;
  try {
    const { loadPerCore } = await watchLoadPerCore(() => runSteps(run, trial.steps));
    await cleanUpAfterFailure(run);
    const stop = steps.find((step) => step.type === 'stop-client');
    evidence = { loadPerCore, client: (await run.measurement?.finish(stop)) ?? null };
  } finally {
    await run.measurement?.stop();
    forgetFaults(cluster, run.unrepairedFaults);
    const isDrill = steps.some((step) => step.type === 'fault' && step.drill);
    if (isDrill && !run.steps.some(({ step }) => step.type === 'repair'))
      await revertDrillFaults(cluster, options.emit);
  }
  throwIfAborted(options.signal);
  const hasPassed = run.steps.every(hasSucceeded);
  const fencings = cluster.engine
    .getFenceEvents()
    .slice(knownFenceEvents)
    .map((fence) => ({ at: Date.parse(fence.at) / 1000, text: formatFenceEvent(fence), fence }));
  return {
    ...evidence,
    steps: run.steps,
    events: [...run.events, ...fencings.map((event) => ({ ...event, type: 'fence' as const }))],
    never: run.never,
    earlyRejoins: await readEarlyRejoins(run, hasPassed, (performance.now() - startMs) / 1000),
    journals: trial.readsJournals && !hasPassed ? await readJournals(run.cluster) : [],
  };
}

async function createRun(cluster: Cluster, trial: Trial, options: TrialOptions): Promise<Run> {
  const { never = [], client } = trial;
  // Each running script has up to three listeners, and Node.js warns about more than ten.
  if (options.signal) setMaxListeners(100, options.signal);
  const abortable = abortOn(cluster, options.signal);
  const observe: Cluster['observe'] = async (wanted = {}) => {
    const checks = [...(wanted.checks ?? []), ...never];
    const state = await abortable.observe(never.length === 0 ? wanted : { ...wanted, checks });
    if (run.firstState === undefined && !wanted.commandsOnly) run.firstState = state;
    for (const [index, check] of never.entries())
      run.never[index]?.push(evaluateCheck(check, state, cluster.lab.machines));
    return state;
  };
  const run: Run = {
    reportProgress: () => {},
    ...options,
    trial,
    cluster: { ...abortable, observe },
    unabortable: cluster,
    measurement: client ? await startMeasurement(cluster, client, options) : null,
    steps: [],
    events: [],
    never: never.map(() => []),
    unrepairedFaults: [],
    servingNodes: [],
    bootIds: new Map(),
    lastAction: { startMs: performance.now(), endMs: performance.now() },
  };
  return run;
}

const hasSucceeded = ({ result, verdicts = [] }: StepOutcome): boolean =>
  (result === undefined || isPassed(result)) && verdicts.every(isPassed);

/** Returns false as soon as the result is certain not to be a pass. */
async function runSteps(run: Run, steps: readonly TrialStep[]): Promise<boolean> {
  for (const step of steps) {
    throwIfAborted(run.signal);
    const isViolated = run.never.flatMap(judgeNever).some(({ status }) => status === 'failed');
    // The steps that finish the measurement still run, so that the outage is complete.
    if (isViolated && step.type === 'repair') return false;
    if (!(await (step.type === 'stage' ? runStage(run, step) : recordStep(run, step))))
      return false;
  }
  return true;
}

/** The records can only be read if the service has had a chance to return. */
async function cleanUpAfterFailure(run: Run): Promise<void> {
  const last = run.steps.at(-1);
  if (last === undefined || hasSucceeded(last)) return;
  for (const step of run.trial.listCleanupSteps?.(last.step) ?? []) {
    const { result } = await tryStep(run, step);
    if (result === undefined || isPassed(result)) continue;
    const text = `The cluster has not returned after the trial. ${formatMessage(result, run.cluster.lab.state.name)}`;
    return run.emit({ type: 'note', code: 'trial-not-cleaned-up', text });
  }
}

function runStage(run: Run, stage: Stage): Promise<boolean> {
  const outer = run.reportProgress;
  const failure = (isPass: boolean) => (isPass ? null : 'not passed');
  return runStep(run.emit, { ...stage, failure }, (reportProgress) => {
    run.reportProgress = reportProgress;
    return runSteps(run, stage.steps).finally(() => {
      run.reportProgress = outer;
    });
  });
}

async function recordStep(run: Run, step: Exclude<TrialStep, Stage>): Promise<boolean> {
  if (step.type === 'repair') {
    // A failed repair leaves the lab broken. Its error says what to do, and halab must not retry.
    run.steps.push({ step, endedAt: Date.now() / 1000 });
    await revertDrillFaults(run.unabortable, run.emit);
    return true;
  }
  const outcome = await tryStep(run, step);
  run.steps.push({ ...outcome, step, endedAt: Date.now() / 1000 });
  return hasSucceeded(outcome);
}

/** Runs a step. Its result is unknown if halab cannot control a VM. */
const tryStep = (run: Run, step: TrialStep): Promise<StepOutcome> =>
  verifyStep(run, step).catch((error: unknown) => {
    throwIfAborted(run.signal);
    // Without its fault, a drill has no result to show.
    if (!(error instanceof HalabError) || (step.type === 'fault' && step.drill)) throw error;
    return { result: unknown(toProblem(`${error.message} ${error.reason ?? ''}`.trim())) };
  });

/** Runs a step, and then verifies that the faults have held and that no other node went down. */
async function verifyStep(run: Run, step: TrialStep): Promise<StepOutcome> {
  const { cluster, trial, bootIds, signal } = run;
  for (const node of trial.mustStayUp ?? [])
    if (!bootIds.has(node)) bootIds.set(node, await readBootId(cluster, node, signal));
  const startMs = performance.now();
  const outcome = await performStep(run, step);
  const isAction = ['fault', 'revert', 'restart', 'power-on', 'run'].includes(step.type);
  // A trial without an action is timed from the end of its first step.
  if (isAction || run.steps.length === 0) run.lastAction = { startMs, endMs: performance.now() };
  if (isAction) return outcome;
  const ended = await findEndedFault(cluster, listTrialFaults(run));
  if (ended !== undefined) {
    const { kind, machine } = ended;
    const result = unknown(message('trial.fault-ended', { kind, machine }));
    return outcome.state ? { result, state: outcome.state } : { result };
  }
  for (const [node, bootId] of bootIds)
    if (await hasGoneDown(cluster, node, bootId, signal))
      return { ...outcome, result: failed(message('trial.went-down', { node })) };
  return outcome;
}

async function performStep(run: Run, step: TrialStep): Promise<StepOutcome> {
  if (step.type === 'fault') return applyFault(run, step);
  if (step.type === 'revert') return revertFaults(run, step);
  if (step.type === 'restart') return restartMachines(run, step);
  if (step.type === 'power-on') return powerOnMachines(run);
  if (step.type === 'run') return runCommand(run, step);
  if (step.type === 'expect') return waitForExpectation(run, step);
  if (step.type === 'check') return evaluateChecks(run, step);
  if (step.type === 'wait-for-client') return waitForClient(run, step);
  if (step.type === 'wait-for-bans') await waitForBans(run);
  if (step.type === 'stop-client') await run.measurement?.finish(step);
  return {};
}

/** Calls `isDone` until it returns true. A slow poll means busy VMs, which need the CPU more. */
async function pollUntil({ signal }: Run, isDone: () => Promise<boolean>): Promise<void> {
  await waitFor(async () => (await isDone()) || null, {
    timeoutMs: Number.POSITIVE_INFINITY,
    intervalMs: (pollMs) => Math.min(Math.max(POLL_INTERVAL_MS, pollMs), 3 * POLL_INTERVAL_MS),
    signal,
  });
  throwIfAborted(signal);
}

async function waitForClient(run: Run, step: ClientWait): Promise<StepOutcome> {
  const { cluster, measurement, trial, lastAction } = run;
  const { never = [] } = trial;
  if (measurement === null) throw new Error('A trial without a client cannot wait for one.');
  if (step.progressText) run.reportProgress(step.progressText);
  let hasReacted = false;
  let problem = null as string | null;
  let missingEffect = null as string | null;
  await pollUntil(run, async () => {
    // A full poll takes CPU time from the node that is taking over, and lengthens the outage.
    const commandsOnly = never.every((check) => 'command' in check);
    if (never.length > 0 && listTrialFaults(run).length > 0)
      await cluster.observe({ brief: true, commandsOnly });
    const view = await measurement.read();
    const nodes = viewNodes(run);
    problem = step.findProblem?.(view) ?? null;
    missingEffect = step.findMissingEffect?.(view, nodes) ?? null;
    if (step.reaction?.isUnnoticed(view))
      hasReacted = step.reaction.isShown(await cluster.observe({ brief: true }));
    return hasReacted || step.isOver(view, (performance.now() - lastAction.endMs) / 1000, nodes);
  });
  if (problem !== null) return { result: failed(toProblem(problem)) };
  if (step.findMissingEffect)
    missingEffect ??= await findMissingEffect(cluster, listTrialFaults(run));
  return missingEffect === null ? { hasReacted } : { result: unknown(toProblem(missingEffect)) };
}

function viewNodes({ cluster, measurement, lastAction }: Run): NodeView {
  const { periods = [], upSince = new Map(), listNodes } = measurement?.activity ?? {};
  const actionAt = (Date.now() - (performance.now() - lastAction.startMs)) / 1000;
  const fenceEvents = cluster.engine
    .getFenceEvents()
    .filter(({ at }) => Date.parse(at) / 1000 >= actionAt);
  return { actionAt, periods, activeNodes: listNodes?.('active') ?? [], upSince, fenceEvents };
}

/** Two faults are independent only if Pacemaker has had the time to forget the first one. */
async function waitForBans(run: Run): Promise<void> {
  const readBanSeconds = async () => getBanSeconds(await run.cluster.observe());
  const seconds = await readBanSeconds();
  if (seconds === 0 || seconds > MAX_BAN_SECONDS) return;
  run.reportProgress(`waiting up to ${seconds} s for the failure to expire`);
  const deadlineMs = performance.now() + seconds * 1000;
  await pollUntil(
    run,
    async () => performance.now() > deadlineMs || (await readBanSeconds()) === 0,
  );
}

async function evaluateChecks({ cluster, signal }: Run, { checks }: CheckStep) {
  const task = {
    checks: checks.filter((check) => !isExpensiveCheck(check)),
    expensiveChecks: checks.filter(isExpensiveCheck),
    timeoutSeconds: CHECK_TIMEOUT_SECONDS,
  };
  const { passed, verdicts, state } = await evaluateTask(cluster, task, { signal });
  throwIfAborted(signal);
  const isChanging = !passed && verdicts.every(isPassed);
  const text = 'The cluster is still changing. Wait a minute and try again.';
  return { verdicts, state, result: isChanging ? unknown(toProblem(text)) : undefined };
}

/**
 * Reads which nodes have stopped Pacemaker after their own fencing. Only the repair of a drill can
 * hide that, so any other trial reads it only to explain a failed expectation.
 */
async function readEarlyRejoins({ cluster, steps }: Run, hasPassed: boolean, seconds: number) {
  const read = (machines: readonly ReachableMachine[]) =>
    forEachMachine(
      machines.map(({ name }) => name),
      async (node) => [node, await readEarlyRejoin(cluster.shell, node, seconds)] as const,
    );
  const [drill] = steps.flatMap(({ step }) => (step.type === 'fault' && step.drill) || []);
  if (drill !== undefined)
    return Object.fromEntries(
      await read(getReachableMachines(drill.before).filter(({ pacemaker }) => pacemaker)),
    );
  const { step, state, result } = steps.at(-1) ?? {};
  if (hasPassed || step?.type !== 'expect' || !state || result?.code === 'rejoin.failed') return {};
  const results = await read(getReachableMachines(state));
  return Object.fromEntries(results.filter(([, hasRejoinedEarly]) => hasRejoinedEarly));
}

async function readJournals({ lab, shell }: Cluster): Promise<Evidence['journals']> {
  const script = loadShellScript('trial/scripts/read-errors.sh');
  const names = lab.machines.map(({ name }) => name);
  const excerpts = await forEachMachine(names, async (machine) => {
    const { exitCode, stdout, stderr } = await shell.runAsRoot(machine, script, {
      timeoutMs: 30_000,
    });
    const text = exitCode === 0 ? stdout : `halab could not read the journal: ${stderr}`;
    return { machine, text: stripControlChars(text).trim() };
  });
  return excerpts.filter(({ text }) => text !== '');
}
