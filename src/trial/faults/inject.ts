import { getRunningClusterUnits } from '../../cluster/stacks/index.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { flushRootFileSystems } from '../../lab/engine/flush.ts';
import { type ActiveFault, type Lab, readLab, updateLab } from '../../lab/state/lab.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { runStep } from '../../util/step.ts';
import type { Cluster } from '../cluster-handle.ts';
import { createFaultContext } from './context.ts';
import type { FaultKind, FaultParameters } from './kind.ts';
import { type FaultName, getFaultKind } from './kinds/index.ts';
import { formatFaultTarget, listLinkNames, selectDevices } from './links.ts';
import { revertFault } from './revert.ts';
import { startExpiryTimer } from './timer.ts';

interface InjectOptions {
  readonly emit: Emit;
  /** Aborts the injection until the fault is saved in the lab state. It is ignored after that. */
  readonly signal?: AbortSignal | undefined;
  readonly parameters?: FaultParameters;
  /** Overrides the kind's default duration. Ignored for a kind that does not expire. */
  readonly durationSeconds?: number;
  /** Set when a drill injects the fault. A drill reports the progress itself. */
  readonly drill?: DrillRecord;
}

/** A drill's ID, the state that it has observed before its fault, and its repair scripts. */
export interface DrillRecord {
  readonly id: string;
  readonly before: ClusterState;
  readonly repair?: readonly { readonly on: readonly string[]; readonly run: string }[] | undefined;
}

/** A fault that has been injected. */
export interface InjectedFault {
  readonly fault: ActiveFault;
  /** The cluster's state just before the injection. */
  readonly before: ClusterState;
}

/**
 * Injects a fault on a machine. The fault is first saved in the lab's state file, so that a later
 * command can revert the fault even if this process is killed.
 * @throws HalabError (exit 2) if the fault is not possible, for example because the machine is
 * unreachable.
 * @throws HalabError (exit 3) if the injection fails. Any partial effect is reverted first.
 */
export async function injectFault(
  cluster: Cluster,
  name: FaultName,
  machine: string,
  { emit, signal, parameters: requestedParameters = {}, durationSeconds, drill }: InjectOptions,
): Promise<InjectedFault> {
  const { lab, shell } = cluster;
  const labName = lab.state.name;
  const kind = getFaultKind(name);
  const { activeFaults } = readLab(labName).state;
  assertTargetIsFree(lab, activeFaults, { kind: name, machine, parameters: requestedParameters });
  const before = drill?.before ?? (await cluster.observe({ fencing: true }));
  // Ctrl-C also ends ssh, which must not be reported as an unreachable machine.
  throwIfAborted(signal, createInterruptedError);
  if (before.machines[machine]?.reachable !== true)
    throw usageError(
      `Cannot inject a fault on ${machine}: the machine is unreachable.`,
      halabCommand(labName, 'up'),
    );
  const parameters =
    (await kind.prepare?.(
      { labName, machine, observe: async () => before, shell },
      requestedParameters,
    )) ?? pickKnownParameters(kind, requestedParameters);
  // Any fault can end in fencing, which may hit any node.
  await flushRootFileSystems(cluster.engine);
  throwIfAborted(signal, createInterruptedError);
  const seconds = kind.durationSeconds === null ? null : (durationSeconds ?? kind.durationSeconds);
  const since = new Date();
  const fault: ActiveFault = {
    kind: name,
    machine,
    since: since.toISOString(),
    until: seconds === null ? null : new Date(since.getTime() + seconds * 1000).toISOString(),
    units: getRunningClusterUnits(before, machine),
    unitsByMachine: Object.fromEntries(
      lab.machines
        .map(({ name }) => [name, getRunningClusterUnits(before, name)] as const)
        .filter(([, units]) => units.length > 0),
    ),
    parameters,
    drill: drill?.id ?? null,
    ...(drill?.repair === undefined
      ? {}
      : { repair: drill.repair.map(({ on, run }) => ({ on: [...on], run })) }),
    ...(seconds === null || kind.expiresInGuest === true
      ? { timer: null, timerStarted: null }
      : startExpiryTimer(labName, name, machine, seconds, parameters.link)),
  };
  updateLab(lab, { activeFaults: [...activeFaults, fault] });
  try {
    const inject = (): Promise<void> =>
      kind.inject(createFaultContext(cluster, fault, seconds, () => undefined));
    await (drill === undefined
      ? runStep(emit, { step: 'fault', title: `${formatFaultTarget(fault)}: ${name}` }, inject)
      : inject());
  } catch (error) {
    await revertFault(cluster, fault, emit);
    throw error;
  }
  return { fault, before };
}

/**
 * Checks that the machine has the requested link, and that no conflicting fault acts on it.
 * @throws HalabError (exit 2) otherwise.
 */
function assertTargetIsFree(
  { machines, state }: Lab,
  activeFaults: readonly ActiveFault[],
  request: Pick<ActiveFault, 'kind' | 'machine' | 'parameters'>,
): void {
  const { kind, machine, parameters } = request;
  const devices = selectDevices(machines, request);
  if (parameters.link !== undefined && devices.length === 0)
    throw usageError(
      `${machine} has no link named "${parameters.link}".`,
      `Choose one of: ${listLinkNames(machines, machine).join(', ')}.`,
    );
  const conflict = activeFaults
    .filter((fault) => areConflicting(fault.kind, kind) && fault.machine === machine)
    .find((fault) => selectDevices(machines, fault).some((device) => devices.includes(device)));
  if (conflict !== undefined)
    throw usageError(
      conflict.kind === kind
        ? `This fault is already active on ${formatFaultTarget(conflict)}.`
        : `The fault "${conflict.kind}" is active on ${formatFaultTarget(conflict)}, and "${kind}" would replace it.`,
      halabCommand(state.name, 'fault --undo'),
    );
}

/** Returns whether faults of two kinds cannot act on the same interface at the same time. */
function areConflicting(first: string, second: string): boolean {
  const { occupies } = getFaultKind(first);
  return first === second || (occupies !== undefined && occupies === getFaultKind(second).occupies);
}

const createInterruptedError = (): HalabError =>
  new HalabError('Interrupted. No fault was injected.', { exitCode: ExitCode.interrupted });

const pickKnownParameters = (
  { parameters = {} }: FaultKind,
  requestedParameters: FaultParameters,
): FaultParameters =>
  Object.fromEntries(Object.entries(requestedParameters).filter(([name]) => name in parameters));
