import {
  type Finding,
  type FormattedVerdict,
  failed,
  formatVerdict,
  isFailed,
  isPassed,
  unknown,
  type Verdict,
} from '../../checks/verdict.ts';
import { describeUnmetBaseline, getHealthBaseline } from '../../cluster/health-baseline.ts';
import { getBusyReason } from '../../cluster/idle.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import { restartFromDisks } from '../../trial/power.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { OVERLOAD_PER_CORE, watchLoadPerCore } from '../../util/host-speed.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { runStep } from '../../util/step.ts';
import { withSavedWork } from '../saved-work/saved-work.ts';
import { internalCheckpoints, type JournalExcerpt } from '../session/checkpoint-file.ts';
import { deleteCheckpoints, saveCurrentWork } from '../session/checkpoints.ts';
import { describeRestartLoop } from '../session/resource-failures.ts';
import type { Session } from '../session/session.ts';
import { waitWhileBusy } from '../session/wait-while-busy.ts';
import { message } from './cold-start-messages.ts';
import { type TrialContext, testNextNode, tryRunSteps } from './cold-start-service.ts';

/** The evidence of a cold-start trial that has not passed. */
export interface ColdStartFailure {
  /** The journal lines that report a problem. Machines without such lines are left out. */
  readonly logs: readonly JournalExcerpt[];
  /** False if the state of the VMs could not be saved for `startInspection`. */
  readonly canInspect: boolean;
}

interface ColdStartResult {
  readonly passed: boolean;
  readonly verdicts: readonly FormattedVerdict[];
  readonly overload: string | null;
  readonly failure?: ColdStartFailure;
}

interface Context extends TrialContext {
  /** The working cluster, whose members and DRBD connections must come back. */
  readonly before: ClusterState;
  readonly emit: Emit;
  /** Is called for each machine that does not shut down in time. */
  readonly onPowerCut: (machine: string) => void;
}

const OVERLOAD_TEXT =
  'The host was overloaded, which may have caused this result. Try again when the host is less busy.';

/**
 * Boots all VMs from their disks, evaluates the trial's checks, and tests the service on each node.
 * The VMs are always restored afterwards. The caller must hold the lab's lock.
 * @throws HalabError if the VMs cannot be saved or restored, or the signal aborts.
 */
export async function runColdStart(context: Context): Promise<ColdStartResult> {
  const { session, emit } = context;
  await deleteCheckpoints(session, [internalCheckpoints.failedColdStart]);
  return withSavedWork(session, { emit }, async () => {
    const { value: found, loadPerCore } = await watchLoadPerCore(() => collectVerdicts(context));
    const verdicts = found.map((verdict) => formatVerdict(verdict, session.lab.state.name));
    if (verdicts.every(isPassed)) return { passed: true, verdicts, overload: null };
    const result = { passed: false, failure: await saveEvidence(session, emit) };
    // A wrong configuration is wrong at any speed.
    const isCertain = verdicts.some((verdict) => isFailed(verdict) && verdict.permanent);
    if (isCertain || loadPerCore < OVERLOAD_PER_CORE)
      return { ...result, verdicts, overload: null };
    return { ...result, verdicts: verdicts.map(doubtFailure), overload: OVERLOAD_TEXT };
  });
}

const doubtFailure = (verdict: FormattedVerdict): FormattedVerdict =>
  isFailed(verdict) ? { ...verdict, status: 'unknown' } : verdict;

/** Stops after the first stage that does not pass. A failure of the lab gives `unknown`. */
async function collectVerdicts(context: Context): Promise<Verdict[]> {
  const { trial, emit, signal } = context;
  const verdicts: Verdict[] = [];
  let stages = 0;
  const runStage = async (
    title: string,
    emulatedSeconds: number,
    run: () => Promise<Verdict[]>,
  ) => {
    if (!verdicts.every(isPassed)) return;
    throwIfAborted(signal);
    const failure = (found: Verdict[]) => (found.every(isPassed) ? null : 'not passed');
    const estimateSeconds = adaptEstimate(context.session.lab.state.accelerator, emulatedSeconds);
    const stage = runStep(
      emit,
      { step: `cold-start-${stages++}`, title, estimateSeconds, failure },
      run,
    );
    const found = await warnOnFailure(stage, (text) =>
      verdicts.push({
        ...unknown(message('cold-start.problem', { text })),
        expected: message('cold-start.expected-completion'),
      }),
    );
    throwIfAborted(signal);
    verdicts.push(...(found ?? []));
  };
  await runStage('Restarting all machines from their disks', 70, () => restart(context));
  await runStage('Waiting for the cluster to start', 40, () => startCluster(context));
  const served: string[] = [];
  for (const index of trial.nodes.keys())
    await runStage(
      `Testing the service on ${index === 0 ? 'one' : 'another'} node`,
      15,
      async () => {
        const { node, verdict } = await testNextNode(context, served);
        if (node !== null) served.push(node);
        return [verdict];
      },
    );
  return verdicts;
}

const toStartVerdict = (finding: Finding): Verdict => ({
  ...finding,
  expected: message('cold-start.expected-start'),
});

async function restart({ session, signal, onPowerCut }: Context): Promise<Verdict[]> {
  const hasBooted = await restartFromDisks(session, session.lab.machines, signal, onPowerCut);
  return hasBooted ? [] : [toStartVerdict(failed(message('cold-start.not-booted')))];
}

async function startCluster({ session, trial, before, signal }: Context): Promise<Verdict[]> {
  const failure = await tryRunSteps(session, trial.start, 'The start of the cluster');
  if (failure !== null) return [toStartVerdict(failure)];
  let problem: string | null = null;
  // These polls may not read Corosync's votes. A cluster without quorum serves no client anyway.
  const baseline = { ...getHealthBaseline(before), quorate: false };
  const isDecided = (verdicts: FormattedVerdict[], state: ClusterState): boolean => {
    const loop = describeRestartLoop(state);
    problem = loop ?? describeUnmetBaseline(baseline, state) ?? getBusyReason(state);
    return loop !== null || (problem === null && verdicts.every(isPassed));
  };
  const { verdicts, unreadMessage } = await waitWhileBusy(session, trial.after, isDecided, signal);
  const labelled = verdicts.map((verdict) => ({
    ...verdict,
    expected: message('cold-start.expected-check', { check: verdict.expected }),
  }));
  if (problem === null) return labelled;
  const reason = message('cold-start.problem', { text: problem });
  return [toStartVerdict(unreadMessage === null ? failed(reason) : unknown(reason)), ...labelled];
}

async function saveEvidence(session: Session, emit: Emit): Promise<ColdStartFailure> {
  const script = loadShellScript('trial/scripts/read-errors.sh');
  const names = session.lab.machines.map(({ name }) => name);
  const excerpts = await forEachMachine(names, async (machine) => {
    const { exitCode, stdout, stderr } = await session.shell.runAsRoot(machine, script, {
      timeoutMs: 30_000,
    });
    const text = exitCode === 0 ? stdout : `halab could not read the journal: ${stderr}`;
    return { machine, text: stripControlChars(text).trim() };
  });
  const logs = excerpts.filter(({ text }) => text !== '');
  const saved = await warnOnFailure(
    saveCurrentWork(session, internalCheckpoints.failedColdStart, emit, { logs }),
    (text) => emit({ type: 'note', code: 'failure-not-saved', text }),
  );
  return { logs, canInspect: saved !== null };
}
