import { failed } from '../checks/verdict.ts';
import { flushRootFileSystems } from '../lab/engine/flush.ts';
import { HalabError } from '../util/errors.ts';
import { forEachMachine } from '../util/for-each-machine.ts';
import { formatList } from '../util/format-list.ts';
import { scaleTimeout } from '../util/timeouts.ts';
import { resolveTarget, type TrialContext } from './context.ts';
import type { StepOutcome, TrialEvent } from './evidence.ts';
import { injectFault } from './faults/inject.ts';
import { addFault, endFaults, hasFault, listFaults } from './faults/plain.ts';
import { message, toProblem } from './messages.ts';
import { BOOT_TIMEOUT_MS, restartFromDisks, tryPowerOn } from './power.ts';
import { runScript, ScriptError } from './run-script.ts';
import type { FaultStep, RestartStep, RevertStep, RunStep } from './steps.ts';

// The steps that change the cluster. Each throws a HalabError if halab cannot control a VM.

/** A drill normally reverts an expiring fault much earlier. Its client runs for as long. */
export const MAX_DRILL_SECONDS = 900;

function logEvent({ events, reportProgress }: TrialContext, event: Omit<TrialEvent, 'at'>): void {
  events.push({ at: Date.now() / 1000, ...event });
  reportProgress(event.text);
}

function logFault(context: TrialContext, kind: string, machines: string[], action = kind): void {
  const text = `${action} on ${formatList(machines)}`;
  logEvent(context, { type: 'fault', text, fault: { kind, machines } });
}

const reportNotBooted = (nodes: readonly string[]): StepOutcome =>
  nodes.length === 0 ? {} : { result: failed(message('trial.not-booted', { nodes })) };

export async function applyFault(context: TrialContext, step: FaultStep): Promise<StepOutcome> {
  const { cluster, unabortable, emit, signal } = context;
  const { kind, parameters = {}, drill } = step;
  if (drill !== undefined) {
    const durationSeconds = scaleTimeout(MAX_DRILL_SECONDS);
    const options = { emit, signal, parameters, durationSeconds, drill };
    await injectFault(unabortable, kind, step.on, options);
    return {};
  }
  const isCut = (name: string): boolean =>
    listFaults(cluster).some((fault) => fault.machine === name && fault.kind === 'power-off');
  const machines = resolveTarget(context, step.on).filter(
    (name) => kind !== 'power-off' || !isCut(name),
  );
  if (machines.length === 0) return {};
  // Any fault can end in fencing, which may hit any node.
  if (!step.skipsFlush) await flushRootFileSystems(cluster.engine);
  logFault(context, kind, machines, [kind, ...Object.values(parameters)].join(' '));
  await forEachMachine(machines, (machine) =>
    addFault(cluster, kind, machine, parameters, (fault) => context.unrepairedFaults.push(fault)),
  );
  return {};
}

export async function revertFaults(
  context: TrialContext,
  { on, limitSeconds }: RevertStep,
): Promise<StepOutcome> {
  const { cluster, measurement, signal } = context;
  const targets =
    on === undefined
      ? cluster.lab.machines.map(({ name }) => name)
      : resolveTarget(context, on, { isRevert: true });
  const machines = targets.filter((name) => hasFault(cluster, name));
  if (machines.length === 0 && on === undefined) return {};
  if (machines.length === 0)
    throw new HalabError(`The step "revert: ${on}" found no fault on ${formatList(targets)}.`, {
      reason: 'After a failover, the failed node has the role "standby".',
    });
  logEvent(context, { type: 'revert', text: `end of the fault on ${formatList(machines)}` });
  for (const { kind, machine, since } of listFaults(cluster)) {
    if (kind !== 'hang' || !machines.includes(machine)) continue;
    const pause = { from: Date.parse(since) / 1000, until: Date.now() / 1000 };
    // Fencing may have restarted the VM already.
    if ((await cluster.engine.getStates())[machine] === 'paused')
      measurement?.explainer.addPause(machine, pause);
    measurement?.activity?.skipPause(machine);
  }
  const timeoutMs = limitSeconds ? limitSeconds * 1000 : scaleTimeout(BOOT_TIMEOUT_MS);
  const answers = await forEachMachine(machines, (machine) =>
    endFaults(cluster, machine, { timeoutMs, signal }),
  );
  return reportNotBooted(machines.filter((_, index) => !answers[index]));
}

export async function restartMachines(
  context: TrialContext,
  step: RestartStep,
): Promise<StepOutcome> {
  const { cluster, signal } = context;
  const machines = cluster.lab.machines.filter(({ name }) => step.machines.includes(name));
  const { powerCuts, notBooted } = await restartFromDisks(cluster, machines, signal);
  context.firstState = null;
  return { powerCuts, ...reportNotBooted(notBooted) };
}

export async function powerOnMachines({ cluster, signal }: TrialContext): Promise<StepOutcome> {
  const states = Object.entries(await cluster.engine.getStates());
  const stopped = states.flatMap(([name, power]) => (power === 'off' ? [name] : []));
  return reportNotBooted(await tryPowerOn(cluster, stopped, signal));
}

/** A script that runs to its end and fails is a failure of the cluster, not of the lab. */
export async function runCommand(context: TrialContext, step: RunStep): Promise<StepOutcome> {
  const machines = step.on.flatMap((target) => resolveTarget(context, target));
  if (step.event) logFault(context, step.event, machines);
  const results = await forEachMachine(machines, async (node) => {
    try {
      await runScript(context.cluster, node, step.script, step.description);
      return undefined;
    } catch (error) {
      if (!(error instanceof ScriptError)) throw error;
      const text = `${error.message} ${error.reason}`;
      // systemctl only names the service that has failed. The reason is in the journal.
      const subject = /Job for (\S+)\.service failed/.exec(text)?.[1];
      return failed(
        subject ? message('trial.failed-script', { text, subject, node }) : toProblem(text),
      );
    }
  });
  return { result: results.find(Boolean) };
}
