import { createHash } from 'node:crypto';
import { getNodeNames } from '../../checks/machines.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import type { ScenarioTrial } from '../../course/scenario/schema.ts';
import { stopLabDaemon } from '../../lab/engine/daemon-control.ts';
import { updateLab } from '../../lab/state/lab.ts';
import { type Baseline, readBaseline } from '../../trial/health.ts';
import { HalabError, warnOnFailure } from '../../util/errors.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { roundToTenths } from '../../util/period.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { type ReportProgress, runStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import { restoreCheckpoint, saveCurrentWork } from '../checkpoints/checkpoints.ts';
import type { LabHandle } from '../lab/handle.ts';
import { assertCanReplaceLab } from '../lifecycle/temporary-lab.ts';
import { hashSetup, keepMachinesOnFailure, SetupError, verifyCluster } from './image.ts';
import { saveJournals } from './journals.ts';
import {
  createScenarioLab,
  planScenarioLab,
  removeScenarioLab,
  type ScenarioLabOptions,
  START_CHECKPOINT,
} from './lab.ts';
import { readReport, writeReports } from './reports/files.ts';
import {
  addResult,
  formatInspectCommand,
  isKeptIn,
  type PendingRun,
  type Report,
  startReport,
} from './reports/report.ts';
import { formatRunName, summarizeResult } from './reports/text.ts';
import { evaluateTrial, hasPassed, type TrialResult } from './results.ts';
import { measureTrial, verifyClientFails } from './trial.ts';

export interface RunOptions extends ScenarioLabOptions {
  readonly trials: readonly ScenarioTrial[];
  /** How many times each trial runs. */
  readonly repeat: number;
  /** The directory of the reports. */
  readonly outputDir: string;
  /** The command line that runs the scenario in a spare lab, without a selection of trials. */
  readonly command: string;
  /** Saves the VMs of each failed trial as a checkpoint. */
  readonly keep: boolean;
}

/** Returns a SHA-256 of everything that affects the measurements of a trial, except its steps. */
export function hashConditions(scenario: Scenario, labName: string): string {
  const { client, clientMachine, active, healthy, services, expect, holdSeconds, repair } =
    scenario;
  const setup = hashSetup(planScenarioLab(labName, scenario, 'scenario'), scenario);
  const cluster = [setup, scenario.fenceDevice.type, scenario.fenceDevice.delaySeconds, services];
  const conditions = [cluster, client, clientMachine, active, healthy, expect, holdSeconds, repair];
  return createHash('sha256').update(JSON.stringify(conditions)).digest('hex');
}

/**
 * Runs trials, each from the image of the working cluster, and rewrites the reports after each.
 * After an interruption, the same call continues with the unfinished trials. The lab is deleted at
 * the end, or only powered off if it holds the VMs of a failed trial.
 * @throws HalabError if the lab is busy, the scenario does not work, or the signal aborts.
 */
export function runScenario(scenario: Scenario, options: RunOptions): Promise<Report> {
  const { labName, outputDir, emit, signal } = options;
  return withLock(labName, `running the scenario ${scenario.name}`, async () => {
    assertCanReplaceLab({ labName, purpose: 'scenario' });
    const request = { ...options, conditions: hashConditions(scenario, labName) };
    let report = startReport(scenario, request, readReport(outputDir));
    writeReports(outputDir, report);
    const { pending, requested } = report;
    if (pending.length < requested.length)
      emit({
        type: 'note',
        code: 'scenario-resumed',
        text: `Continuing an interrupted run, which finished ${requested.length - pending.length} of ${requested.length} trials.`,
      });
    let handle: LabHandle | null = null;
    try {
      // If a trial has finished, the interrupted run has already repeated the set-up.
      const rebuild = options.rebuild && pending.length === requested.length;
      const started = await createScenarioLab(scenario, 'scenario', { ...options, rebuild });
      handle = started;
      // The same set-up can install other versions each time that it runs.
      if (report.image?.createdAt !== started.imageCreatedAt) {
        const image = { createdAt: started.imageCreatedAt, packages: await listPackages(started) };
        report = { ...startReport(scenario, request, null), image };
      }
      // The client is not part of the image, and may have changed since the set-up was verified.
      await keepMachinesOnFailure(started.lab, options, () =>
        verifyCluster(started, scenario, options),
      );
      const baseline = await readBaseline(started);
      const title = 'Checking that the client fails without the cluster';
      const active = await runStep(emit, { step: 'verify', title }, () =>
        verifyClientFails(started, scenario, { emit, signal }),
      );
      // The client starts on the active node, so that the faults of that node affect it.
      const servers = scenario.client.servers?.toSorted(
        (a, b) => Number(b === active) - Number(a === active),
      );
      const client = { ...scenario.client, servers };
      for (const run of report.pending) {
        const position = `${requested.length - report.pending.length + 1}/${requested.length}`;
        const context = { ...options, handle, scenario: { ...scenario, client }, baseline };
        const { history, ...result } = await runOnce(run, position, context);
        // Saving the VMs takes a while, and a kill or an error meanwhile must not lose the result.
        const earlier = report;
        report = addResult(earlier, result);
        writeReports(outputDir, report);
        await saveJournals(handle, result, history, options);
        const inspectCommand = await keepMachines(handle, result, options);
        report = addResult(earlier, { ...result, inspectCommand });
        if (inspectCommand !== null) writeReports(outputDir, report);
      }
      return report;
    } catch (error) {
      if (error instanceof SetupError) handle = null;
      throwIfAborted(signal);
      if (error instanceof HalabError)
        writeReports(outputDir, { ...report, error: formatError(error) });
      throw error;
    } finally {
      if (handle !== null) await cleanUp(handle, report, options);
    }
  });
}

/** Returns "NAME=VERSION" for each package of the first node. */
async function listPackages({ lab, shell }: LabHandle): Promise<string[]> {
  const [node = ''] = getNodeNames(lab.machines);
  const { exitCode, stdout, stderr } = await shell.runAsRoot(node, 'dpkg-query --show');
  if (exitCode !== 0)
    throw new HalabError(`Cannot list the packages of ${node}.`, { reason: stderr });
  return stripControlChars(stdout.replaceAll('\t', '=')).match(/\S+/g) ?? [];
}

const formatError = ({ message, reason }: HalabError): string =>
  `${message} ${reason ?? ''}`.trim();

interface RunContext extends RunOptions {
  readonly handle: LabHandle;
  readonly scenario: Scenario;
  readonly baseline: Baseline;
}

async function restoreStart({ handle, emit, signal }: RunContext): Promise<void> {
  await restoreCheckpoint(
    handle,
    START_CHECKPOINT,
    (event) => event.type === 'note' && emit(event),
  );
  // The restore connects in the background. A command before then would repeat the SSH handshake.
  const areOpen = () => handle.lab.machines.every(({ name }) => handle.connections.isOpen(name));
  await waitFor(() => areOpen() || null, { timeoutMs: 10_000, intervalMs: 100, signal });
}

/** Runs one trial. A failure of the lab gives the status "error", and the next trial may work. */
function runOnce(run: PendingRun, position: string, context: RunContext) {
  const { handle, scenario, emit, signal } = context;
  // The report's copy of the trial has no commands.
  const trial = context.trials.find(({ id }) => id === run.trial.id) as ScenarioTrial;
  const measure = async (reportProgress: ReportProgress) => {
    throwIfAborted(signal);
    await restoreStart(context);
    const options = { emit, signal, reportProgress };
    return { ...(await measureTrial(handle, context, trial, options)), error: null };
  };
  const step = {
    step: 'trial',
    title: `Trial ${position}: ${formatRunName(run)}`,
    outcome: summarizeResult,
    failure: (result: TrialResult) => (hasPassed(result) ? null : summarizeResult(result)),
  };
  return runStep(emit, step, async (reportProgress) => {
    const startedMs = performance.now();
    const { history, ...outcome } = await measure(reportProgress).catch((error: unknown) => {
      throwIfAborted(signal);
      if (!(error instanceof HalabError)) throw error;
      return { measurements: null, history: '', error: formatError(error) };
    });
    const seconds = roundToTenths((performance.now() - startedMs) / 1000);
    const result = evaluateTrial({ ...run, ...outcome, seconds, inspectCommand: null }, scenario);
    return { ...result, history };
  });
}

/** Saves the VMs of a trial's first failure. Returns the command that restores them, or null. */
async function keepMachines(
  handle: LabHandle,
  { trial, status }: TrialResult,
  { keep, labName, emit }: RunOptions,
) {
  const name = `trial-${trial.id}`;
  if (
    !keep ||
    (status !== 'failed' && status !== 'inconclusive') ||
    handle.registeredCheckpoints().some((saved) => saved.name === name)
  )
    return null;
  const saved = saveCurrentWork(handle, name, emit).then(() =>
    formatInspectCommand(labName, trial),
  );
  return warnOnFailure(saved, (reason) =>
    emit({ type: 'note', code: 'trial-not-kept', text: `The VMs are not kept. ${reason}` }),
  );
}

async function cleanUp(handle: LabHandle, { results }: Report, options: RunOptions): Promise<void> {
  if (!results.some((run) => isKeptIn(options.labName, run))) return removeScenarioLab(options);
  // Stop the fence device first, or it could start a node again.
  await stopLabDaemon(handle.lab);
  await Promise.all(handle.lab.machines.map(({ name }) => handle.engine.powerOff(name)));
  await Promise.all(handle.lab.machines.map(({ name }) => handle.connections.closeAll(name)));
  updateLab(handle.lab, { activeFaults: [] });
}
