import { listActiveNodes } from '../../checks/active-node.ts';
import { earlyRejoinMessage } from '../../checks/early-rejoin.ts';
import { evaluateCheck, findActiveNode } from '../../checks/index.ts';
import { defineMessages, formatMessage, type Message } from '../../checks/messages.ts';
import { reportUnreadable } from '../../checks/unknown.ts';
import {
  type FormattedVerdict,
  failed,
  formatVerdict,
  isFailed,
  isPassed,
  isUndecided,
} from '../../checks/verdict.ts';
import { getBusyReason } from '../../cluster/idle.ts';
import type { OutageExplanation } from '../../cluster/outage/phases.ts';
import { readEarlyRejoin } from '../../cluster/stacks/pacemaker/early-rejoin.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { Drill, FaultDrill } from '../../course/model/lesson.ts';
import { describePowerCut } from '../../lab/lifecycle/tear-down.ts';
import { logEvent } from '../../lab/state/event-log.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { injectFault } from '../../trial/faults/inject.ts';
import { revertDrillFaults } from '../../trial/faults/revert.ts';
import { getPollDelayMs, pollChecksUntilStable } from '../../trial/settle.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit, OutageBreakdown } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { describeOverload, readPressure, watchPressure } from '../../util/pressure.ts';
import { runStep } from '../../util/step.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import { listPacemakerNodes } from '../session/resource-failures.ts';
import type { Session } from '../session/session.ts';
import {
  evaluateOutage,
  hasReacted,
  type Measurement,
  readExplanation,
  startMeasurement,
  stopMeasurementAfterRecovery,
  type WaitOptions,
  waitForOutageAndRecovery,
} from './client.ts';
import { type ColdStartFailure, runColdStart } from './cold-start.ts';
import { describeFault, substituteActiveNode } from './describe-fault.ts';
import { createInvariantMonitor, type InvariantMonitor } from './invariants.ts';
import { answerData, answerOutage, answerPlacement } from './measure-answers.ts';
import type { Outage } from './outage.ts';
import type { MeasuredAnswers } from './predictions.ts';

export interface DrillResult {
  readonly drill: string;
  readonly title: string;
  readonly passed: boolean;
  /** One sentence that describes the injected fault. */
  readonly fault: string;
  /** What the client measured, or null if the drill measures no outage. */
  readonly outage:
    | (Outage &
        Omit<OutageExplanation, 'parts'> & {
          readonly client: string;
          /**
           * The maximum total outage, or null if the outage had to persist while the fault was
           * active.
           */
          readonly limitSeconds: number | null;
          readonly verdict: FormattedVerdict;
          /** The phases of the longest gap, or null if the nodes' logs do not show them. */
          readonly parts: OutageBreakdown | null;
        })
    | null;
  /** The verdicts of the checks during the fault and after the recovery. */
  readonly verdicts: readonly FormattedVerdict[];
  /**
   * A sentence about host overload that may explain a failure. Null if the drill passed or the host
   * was not overloaded.
   */
  readonly overload: string | null;
  /** The measured answers to the questions of a prediction. */
  readonly answers: MeasuredAnswers;
  /** Set if a cold-start trial has not passed. */
  readonly failure?: ColdStartFailure;
}

export interface DrillOptions {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
}

/**
 * The duration of an expiring fault in a drill. The drill normally reverts it much earlier. The
 * value matches the sampler's maximum run time.
 */
const FAULT_DURATION_SECONDS = 900;

/**
 * Runs a drill of either form, and logs its result. The caller must hold the lab's lock.
 * @throws HalabError if the drill cannot start, is interrupted or cannot recover the machines.
 */
export async function runDrill(
  session: Session,
  drill: Drill,
  options: DrillOptions,
): Promise<DrillResult> {
  if (drill.fault !== undefined) return runFaultDrill(session, drill, options);
  const { emit, signal } = options;
  const { state: before } = await waitForStartState(session, drill, signal);
  const sentences = ['All machines were shut down and booted from their disks.'];
  const onPowerCut = (machine: string) => sentences.push(describePowerCut(machine));
  const outcome = await runColdStart({ session, trial: drill, before, emit, signal, onPowerCut });
  const result = {
    drill: drill.id,
    title: drill.title,
    fault: sentences.join(' '),
    outage: null,
    answers: {},
    ...outcome,
  };
  logDrillResult(session.lab, result);
  return result;
}

/**
 * Runs a failover test. The drill injects a fault, measures the outage from a
 * client VM and evaluates its checks. The fault is always reverted afterwards. If this process is
 * killed, the fault remains recorded in the lab's state file, and a later halab command reverts the
 * fault.
 * @throws HalabError if the drill cannot start, is interrupted or cannot recover the machines.
 */
async function runFaultDrill(
  session: Session,
  drill: FaultDrill,
  options: DrillOptions,
): Promise<DrillResult> {
  const { emit, signal } = options;
  const { state: before, active } = await waitForStartState(session, drill, signal);
  const fault = substituteActiveNode(drill.fault, active);
  const description = describeFault(fault);
  const measurement = await startMeasurement(session, drill, fault.machine, emit);
  const monitor = createInvariantMonitor(session, drill.never ?? []);
  const startedAt = performance.now();
  let during: FaultResults;
  let overload: string | null;
  const worstPressure = watchPressure(readPressure);
  try {
    during = await runStep(
      emit,
      { step: 'drill', title: description.inProgress },
      async (reportProgress) => {
        await injectFault(session, fault.kind, fault.machine, {
          emit,
          signal,
          parameters: fault.parameters,
          durationSeconds: scaleTimeout(FAULT_DURATION_SECONDS),
          drill: {
            id: drill.id,
            before,
            ...(drill.repair === undefined ? {} : { repair: drill.repair }),
          },
        });
        return observeFault(monitor, drill, before, measurement, { reportProgress, signal });
      },
    );
  } catch (error) {
    // If the client is unreachable, the sampler cannot be stopped, but it has a time limit.
    await measurement?.sampler.stop().catch(() =>
      emit({
        type: 'note',
        code: 'sampler-not-stopped',
        text: 'The outage measurement on the client VM could not be stopped. It ends by itself within 15 minutes.',
      }),
    );
    throw error;
  } finally {
    overload = describeOverload(worstPressure());
    await revertDrillFaults(session, emit);
  }
  throwIfAborted(signal, () => createInterruptedError(session.lab));
  const after = await evaluateAfterRecovery(monitor.session, drill, options);
  const verdicts = [
    ...labelPhase('During the fault', during.verdicts),
    ...monitor.getVerdicts(),
    ...labelPhase('After recovery', after),
    ...(await findEarlyRejoins(session, before, startedAt)),
  ];
  const passed =
    verdicts.every(isPassed) && (during.outage === null || isPassed(during.outage.verdict));
  const activeNodes =
    drill.active === undefined
      ? null
      : listActiveNodes(drill.active, { state: during.state, machines: session.lab.machines });
  const result = {
    drill: drill.id,
    title: drill.title,
    passed,
    fault: description.completed,
    outage: during.outage,
    verdicts,
    answers: {
      placement: answerPlacement(active, activeNodes),
      outage: answerOutage(during.outage),
      data: answerData([...drill.then, ...drill.after], [...during.verdicts, ...after]),
    },
    overload: passed ? null : (overload ?? describeOverload(readPressure())),
  };
  logDrillResult(session.lab, result);
  return result;
}

/**
 * Returns a verdict for each node that has stopped Pacemaker after it was fenced in this drill, or
 * whose journal cannot be read. The checks cannot show this, because the recovery starts Pacemaker.
 */
async function findEarlyRejoins(
  { shell, lab }: Session,
  before: ClusterState,
  startedAt: number,
): Promise<FormattedVerdict[]> {
  const seconds = (performance.now() - startedAt) / 1000;
  const verdicts = listPacemakerNodes(before).map(async (node) => {
    const hasRejoinedEarly = await readEarlyRejoin(shell, node, seconds);
    if (hasRejoinedEarly === false) return [];
    const finding = hasRejoinedEarly
      ? failed(earlyRejoinMessage('rejoin.failed', { node }))
      : reportUnreadable({ machine: node, part: 'journal', reason: 'journalctl failed' });
    const expected = earlyRejoinMessage('rejoin.expected', { node });
    return [formatVerdict({ ...finding, expected }, lab.state.name)];
  });
  return (await Promise.all(verdicts)).flat();
}

/** Says when the checks ran, because a drill can expect opposite states in its two phases. */
const labelPhase = (phase: string, verdicts: readonly FormattedVerdict[]): FormattedVerdict[] =>
  verdicts.map((verdict) => ({ ...verdict, expectation: `${phase}: ${verdict.expectation}` }));

/** The results that a drill gathers while its fault is active. */
type FaultResults = Pick<DrillResult, 'outage' | 'verdicts'> & { readonly state: ClusterState };

/**
 * Observes the cluster while a drill's fault is active. Evaluates the checks that must pass during
 * the fault and, if `measurement` is set, finishes measuring the outage.
 */
async function observeFault(
  { session, poll }: InvariantMonitor,
  drill: FaultDrill,
  before: ClusterState,
  measurement: Measurement | null,
  waitOptions: WaitOptions,
): Promise<FaultResults> {
  // The time limits start now, because the injection time is not the cluster's responsibility.
  const injectedAt = performance.now();
  if (measurement === null)
    return { outage: null, ...(await evaluateDuringFault(session, drill, waitOptions)) };
  const { client, sampler, spec } = measurement;
  const readReaction = async (): Promise<boolean> =>
    hasReacted(drill.active, before, await session.observe({ brief: true }), session.lab.machines);
  const isFaultProven = await waitForOutageAndRecovery(
    sampler,
    spec,
    injectedAt,
    waitOptions,
    poll,
    readReaction,
  );
  const { verdicts, state } = await evaluateDuringFault(session, drill, waitOptions);
  const outage =
    spec.maxSeconds === null
      ? await sampler.stop()
      : await stopMeasurementAfterRecovery(
          sampler,
          spec.maxSeconds,
          injectedAt,
          waitOptions.signal,
        );
  const explanation = (await readExplanation(session, outage)) ?? {
    parts: null,
    causes: {},
    lines: [],
  };
  const limits = isFaultProven ? { ...spec, minSeconds: null } : spec;
  const verdict = formatVerdict(evaluateOutage(outage, limits, client), session.lab.state.name);
  return {
    verdicts,
    state,
    outage: { ...outage, client, limitSeconds: spec.maxSeconds, verdict, ...explanation },
  };
}

/**
 * Evaluates the checks that must pass after a drill's fault is reverted (`drill.after`). Waits up
 * to three minutes for the checks to pass.
 */
async function evaluateAfterRecovery(
  session: Session,
  drill: FaultDrill,
  { emit, signal }: DrillOptions,
): Promise<readonly FormattedVerdict[]> {
  const after = await pollChecksUntilStable({
    observe: session.observe,
    checks: drill.after,
    labName: session.lab.state.name,
    machines: session.lab.machines,
    timeoutSeconds: 180,
    waitUntilDeadline: true,
    expected: 'pass',
    waitUntilIdle: session.waitForIdle,
    onWait: (reason) =>
      emit({
        type: 'note',
        code: 'waiting',
        text: `Waiting for the cluster to recover: ${reason}`,
      }),
    signal,
  });
  if (!after.passed) throwIfAborted(signal, () => createInterruptedError(session.lab));
  return after.verdicts;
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

const createInterruptedError = (lab: Lab): HalabError =>
  new HalabError('The drill was interrupted. The fault is no longer active.', {
    next: halabCommand(lab.state.name, 'drill'),
    exitCode: ExitCode.interrupted,
  });

/**
 * Waits for the checks that must pass while a drill's fault is active (`drill.then`), and returns
 * their verdicts. If `drill.holdSeconds` is set, the checks must also keep passing for that long.
 */
async function evaluateDuringFault(
  session: Session,
  drill: FaultDrill,
  { reportProgress, signal }: WaitOptions,
): Promise<Omit<FaultResults, 'outage'>> {
  const { machines } = session.lab;
  const settled = await pollChecksUntilStable({
    observe: session.observe,
    checks: drill.then,
    machines,
    labName: session.lab.state.name,
    timeoutSeconds: drill.timeoutSeconds,
    waitUntilDeadline: true,
    expected: 'pass',
    waitUntilIdle: session.waitForIdle,
    onWait: reportProgress,
    signal,
  });
  if (drill.holdSeconds === null || !settled.passed) return settled;
  reportProgress(`verifying that the checks keep passing for ${drill.holdSeconds} s`);
  const { holdSeconds } = drill;
  const since = performance.now();
  const held = await waitFor(
    async () => {
      const state = await session.observe({ checks: drill.then });
      const seconds = (performance.now() - since) / 1000;
      const verdicts = drill.then.map((check) => evaluateCheck(check, state, machines));
      if (verdicts.every(isPassed)) return seconds >= holdSeconds ? verdicts : null;
      // A busy or rebooting machine proves nothing, so poll again.
      if (isUndecided(verdicts) && seconds < holdSeconds + scaleTimeout(TIMEOUT_GRACE_SECONDS))
        return null;
      return verdicts.map((verdict) =>
        !isFailed(verdict)
          ? verdict
          : {
              ...verdict,
              ...holdMessage('drill.stopped-holding', {
                cause: { code: verdict.code, data: verdict.data },
                heldSeconds: Math.round(seconds),
              }),
            },
      );
    },
    {
      timeoutMs: Number.POSITIVE_INFINITY,
      intervalMs: (elapsedMs) => getPollDelayMs(elapsedMs, { unattended: true }),
      signal,
    },
  );
  // The result is null after an interruption, which runDrill reports.
  if (held === null) return settled;
  return {
    ...settled,
    verdicts: held.map((verdict) => formatVerdict(verdict, session.lab.state.name)),
  };
}

/** How long after the hold time an unknown result is still retried. A VM can reboot in this time. */
const TIMEOUT_GRACE_SECONDS = 120;

/** How long a drill waits for the cluster to become idle before it starts. */
const IDLE_TIMEOUT_SECONDS = 90;
/**
 * How many polls of an idle cluster may fail to show the active node. A busy node may respond late.
 */
const MAX_POLLS_WITHOUT_ACTIVE = 5;

/** The state in which a drill starts. `active` is null if the drill needs no active node. */
interface StartState {
  readonly state: ClusterState;
  readonly active: string | null;
}

/**
 * Waits until a drill can start: all machines are reachable and the cluster is idle. If the drill
 * needs to know which node runs the service (the active node), this also finds that node.
 * @throws HalabError with exit code 3 on a timeout, or with exit code 1 if no node is active.
 */
async function waitForStartState(
  session: Session,
  drill: Drill,
  signal?: AbortSignal,
): Promise<StartState> {
  const message = `The drill "${drill.title}" cannot start.`;
  let reason = '';
  let pollsWithoutActive = 0;
  const poll = async (): Promise<StartState | null> => {
    const state = await session.observe();
    const unreachable = Object.values(state.machines).find((machine) => !machine.reachable);
    reason =
      unreachable === undefined
        ? (getBusyReason(state) ?? '')
        : `${unreachable.name} is unreachable.`;
    if (reason !== '') return null;
    if (drill.active === undefined) return { state, active: null };
    const active = findActiveNode(drill.active, state, session.lab.machines);
    if (active.node !== null) return { state, active: active.node };
    reason = formatMessage(active.reason, session.lab.state.name);
    pollsWithoutActive += 1;
    if (pollsWithoutActive < MAX_POLLS_WITHOUT_ACTIVE) return null;
    throw new HalabError(message, {
      reason,
      next: halabCommand(session.lab.state.name, 'check'),
      exitCode: ExitCode.failed,
    });
  };
  const startState = await waitFor(poll, {
    timeoutMs: IDLE_TIMEOUT_SECONDS * 1000,
    intervalMs: 1000,
    signal,
  });
  if (startState !== null) return startState;
  throwIfAborted(signal, () => createInterruptedError(session.lab));
  throw new HalabError(message, {
    reason: `A drill needs an idle cluster with all machines running. ${reason}`,
    next: `Start the VMs with "${halabCommand(session.lab.state.name, 'up')}", then check your work with "${halabCommand(session.lab.state.name, 'check')}".`,
  });
}

const holdMessage = defineMessages({
  'drill.stopped-holding': (
    { cause, heldSeconds }: { cause: Message; heldSeconds: number },
    { format },
  ) => `${format(cause)} The check should have kept passing, but it failed after ${heldSeconds} s.`,
});
