// Faults that the learner injects with `halab fault`, as opposed to those of a drill.

import { setTimeout as sleep } from 'node:timers/promises';
import { getNodeNames } from '../../checks/machines.ts';
import {
  type ActiveFault,
  assertMachineExists,
  hasPendingCheckpoint,
  labExists,
  readLab,
} from '../../lab/state/lab.ts';
import { findServiceNode } from '../../trial/active-node.ts';
import type { Cluster } from '../../trial/cluster-handle.ts';
import { injectFault } from '../../trial/faults/inject.ts';
import type { FaultParameters } from '../../trial/faults/kind.ts';
import type { FaultName } from '../../trial/faults/kinds/index.ts';
import { revertFault } from '../../trial/faults/revert.ts';
import type { Emit } from '../../util/events.ts';
import { withLock } from '../../util/lock.ts';
import { openLab, openLabWithoutRecovery } from '../saved-work/open.ts';

/** How long a fault's timer waits for the lab's lock. This is longer than any drill or reset. */
const TIMER_LOCK_TIMEOUT_MS = 3_600_000;

interface FaultRequest {
  readonly kind: FaultName;
  /** The target. It defaults to the active node. */
  readonly machine: string | undefined;
  readonly parameters: FaultParameters;
  /** Time until the fault is reverted automatically. Each kind of fault has its own default. */
  readonly durationSeconds: number | undefined;
}

/**
 * Injects a fault that the learner requested. The lab's lock is released right after the injection.
 * Another process can therefore revert the fault while the caller is still watching the cluster.
 * @returns The lab's handle and the result of the injection.
 * @throws HalabError (exit 2) if the lab or the machine does not exist.
 */
export async function injectManualFault(
  labName: string,
  { kind, machine, parameters, durationSeconds }: FaultRequest,
  { emit, signal }: { emit: Emit; signal: AbortSignal },
) {
  if (machine !== undefined) assertMachineExists(readLab(labName), machine);
  const handle = await openLab(labName, emit);
  const target = machine ?? (await findDefaultTarget(handle));
  const injection = await withLock(labName, `injecting the fault ${kind} on ${target}`, () =>
    injectFault(handle, kind, target, {
      emit,
      signal,
      parameters,
      ...(durationSeconds === undefined ? {} : { durationSeconds }),
    }),
  );
  return { handle, injection };
}

/** Returns the active node, or the first node if no service runs. */
const findDefaultTarget = async ({ lab: { machines }, observe }: Cluster): Promise<string> =>
  findServiceNode(await observe(), machines) ?? getNodeNames(machines)[0] ?? '';

interface RevertRequest {
  /** Reverts only faults of this kind, if given. */
  readonly kind: FaultName | undefined;
  /** Reverts only faults on this machine, if given. */
  readonly machine: string | undefined;
  /** Reverts only faults that were injected with this link, if given. */
  readonly link?: string | undefined;
  /** Time to wait first. It is set when this process is the timer of a fault. */
  readonly delaySeconds: number | undefined;
}

/**
 * Reverts the active faults that match the requested kind and machine, while holding the lab's
 * lock. If `delaySeconds` is set, this sleeps for that long first.
 * @returns The faults that were reverted.
 */
export async function revertMatchingFaults(
  labName: string,
  { kind, machine, link, delaySeconds }: RevertRequest,
  emit: Emit,
): Promise<ActiveFault[]> {
  const isTimer = delaySeconds !== undefined;
  if (isTimer) await sleep(delaySeconds * 1000);
  const matches = (fault: ActiveFault): boolean =>
    (kind === undefined || fault.kind === kind) &&
    (link === undefined || fault.parameters.link === link) &&
    (machine === undefined || fault.machine === machine);
  const revert = async (): Promise<ActiveFault[]> => {
    // The lab may have been deleted while the timer was waiting.
    if (isTimer && !labExists(labName)) return [];
    // Reverting one kind of fault does not require recovering an interrupted drill. An interrupted
    // checkpoint must be recovered first, because it may have left the VM paused.
    const canSkipRecovery = kind !== undefined && !hasPendingCheckpoint(readLab(labName).state);
    const open = isTimer || canSkipRecovery ? openLabWithoutRecovery : openLab;
    const handle = await open(labName, emit, { isLocked: true });
    const faults = readLab(labName).state.activeFaults.filter(matches);
    for (const fault of faults) await revertFault(handle, fault, emit);
    return faults;
  };
  // A timer waits for the lock instead of failing when another process happens to hold it.
  const lockOptions = { isTimer, timeoutMs: isTimer ? TIMER_LOCK_TIMEOUT_MS : 0 };
  return withLock(labName, 'reverting a fault', revert, lockOptions);
}
