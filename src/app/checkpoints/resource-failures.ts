import type { Failure } from '../../cluster/pacemaker-state.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { shellQuote } from '../../util/quote.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import type { ReportProgress } from '../../util/step.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import type { ResourceFailure } from '../lab/checkpoint-file.ts';
import type { LabHandle } from '../lab/handle.ts';

// On a busy host, a resource operation can exceed its timeout while halab sets up or restores a
// cluster. Pacemaker then records a failure and recovers the resource. This module finds and clears
// those failures, so that the learner does not start with problems that halab caused.

/** Pacemaker's value for INFINITY. JSON cannot store JavaScript's `Infinity`. */
export const PACEMAKER_INFINITY = 1_000_000;

/** How long to wait for running operations, and for Pacemaker to finish a recovery. */
const WAIT_SECONDS = 45;

/** A cleanup makes Pacemaker probe the resource, and on a busy host that can time out too. */
const MAX_CLEANUP_ROUNDS = 3;

type Target = Pick<ResourceFailure, 'resource' | 'node'>;

const isSameTarget = (a: Target, b: Target): boolean =>
  a.resource === b.resource && a.node === b.node;

/** A timeout of less than a second is a configuration error on any host. */
const isSlowOperation = ({ timedOut, exitReason }: Failure): boolean =>
  timedOut && !/ \d+ms$/.test(exitReason);

/** Returns the names of the reachable VMs from which halab could read Pacemaker's status. */
export const listPacemakerNodes = ({ machines }: ClusterState): string[] =>
  Object.values(machines)
    .filter((machine) => machine.reachable && machine.pacemaker !== null)
    .map(({ name }) => name);

/**
 * Lists the resource failures from the Pacemaker status of all nodes. The list has one entry for
 * each combination of resource and node. Some failed actions, such as probes, have no fail count.
 * Such an action counts as one failure.
 */
export function listResourceFailures({ machines }: ClusterState): ResourceFailure[] {
  const views = Object.values(machines).flatMap((machine) =>
    machine.reachable ? (machine.pacemaker ?? []) : [],
  );
  const hasOnlyTimeouts = (target: Target): boolean => {
    const actions = views.flatMap(({ failures }) =>
      failures.filter((failure) => isSameTarget(failure, target)),
    );
    return actions.length > 0 && actions.every(isSlowOperation);
  };
  return views
    .flatMap(({ failCounts, failures }) => [
      ...failCounts,
      ...failures.map((failure) => ({ ...failure, count: 1 })),
    ])
    .map(({ resource, node, count }) => ({
      resource,
      node,
      count: Math.min(count, PACEMAKER_INFINITY),
      ...(hasOnlyTimeouts({ resource, node }) ? { timedOut: true as const } : {}),
    }))
    .toSorted((a, b) => b.count - a.count)
    .filter((failure, index, all) => all.findIndex((b) => isSameTarget(failure, b)) === index);
}

/**
 * Waits until Pacemaker finishes its in-progress resource operations, such as monitor operations,
 * on the given nodes. Queries the nodes through the guest agent, because an SSH handshake takes
 * seconds after a checkpoint restore.
 * @returns False if an operation is still running after WAIT_SECONDS or a node did not respond.
 */
export async function waitForRunningOperations(
  { engine }: LabHandle,
  nodes: readonly string[],
): Promise<boolean> {
  const script = loadShellScript('app/checkpoints/scripts/wait-for-operations.sh', {
    timeout_seconds: scaleTimeout(WAIT_SECONDS),
  });
  const timeoutMs = (WAIT_SECONDS + 15) * 1000;
  const results = await Promise.all(
    nodes.map((node) => engine.agent.runAsRoot(node, script, { timeoutMs })),
  );
  return results.every(({ reached, exitCode }) => reached && exitCode === 0);
}

interface CleanupOptions<Result> {
  /** Waits for the state that the caller needs. It runs again after each cleanup. */
  readonly poll: () => Promise<Result>;
  readonly isUnwanted: (failure: ResourceFailure, result: Result) => boolean;
  /** Limits the cleanup to some of the unwanted failures. */
  readonly canClear?: (failure: ResourceFailure) => boolean;
  readonly reportProgress?: ReportProgress;
}

/**
 * Polls the cluster and clears its unwanted resource failures, for at most three rounds.
 * @returns The result of the last poll, and an error that names the remaining failures, if any.
 */
async function tryClearFailures<Result extends { readonly state: ClusterState }>(
  handle: LabHandle,
  { poll, isUnwanted, canClear = () => true, reportProgress }: CleanupOptions<Result>,
): Promise<{ result: Result; error: HalabError | null }> {
  let cleanupErrors: string[] = [];
  for (let round = 0; ; round += 1) {
    const result = await poll();
    const unwanted = listResourceFailures(result.state).filter((failure) =>
      isUnwanted(failure, result),
    );
    if (unwanted.length === 0) return { result, error: null };
    const clearable = unwanted.filter(canClear);
    if (clearable.length === 0 || round === MAX_CLEANUP_ROUNDS)
      return { result, error: createFailuresError(handle, unwanted, cleanupErrors) };
    reportProgress?.(`clearing the failures of ${formatFailures(clearable)}`);
    const nodes = listPacemakerNodes(result.state);
    cleanupErrors = [];
    for (const failure of clearable) {
      const error = await tryClearFailure(handle, nodes, failure);
      if (error !== null) cleanupErrors.push(error);
    }
    await waitForRunningOperations(handle, nodes);
    await handle.waitForIdle(WAIT_SECONDS);
  }
}

/**
 * Polls the cluster and clears its unwanted resource failures until it has none.
 * @returns The result of the last poll.
 * @throws HalabError (exit 3) if a failure remains after three cleanups.
 */
export async function clearFailures<Result extends { readonly state: ClusterState }>(
  handle: LabHandle,
  options: CleanupOptions<Result>,
): Promise<Result> {
  const { result, error } = await tryClearFailures(handle, options);
  if (error !== null) throw error;
  return result;
}

/**
 * Clears every resource failure of a cluster in which nothing has been planted yet.
 * @throws HalabError (exit 3) if a failure remains.
 */
export async function clearAllFailures(handle: LabHandle): Promise<void> {
  await clearFailures(handle, {
    poll: async () => ({ state: await handle.observe({ extendedTimeout: true }) }),
    isUnwanted: () => true,
  });
}

/** Returns true if a slow host can explain a failure. Any other failure may have been planted. */
export const isTimeout = ({ timedOut }: ResourceFailure): boolean => timedOut === true;

/**
 * Waits until Pacemaker is idle after a restore, then clears the failures that are not in `kept`. A
 * resource that has a kept failure on the same node is skipped, because a cleanup would erase both.
 * @param poll Returns the cluster state as soon as all nodes are back.
 * @returns An error that names the new failures that remain, or null.
 */
export async function clearNewFailures(
  handle: LabHandle,
  kept: readonly ResourceFailure[],
  poll: () => Promise<ClusterState>,
  reportProgress: ReportProgress,
): Promise<HalabError | null> {
  const getKeptCount = (failure: ResourceFailure): number =>
    kept.find((candidate) => isSameTarget(candidate, failure))?.count ?? 0;
  await handle.waitForIdle(WAIT_SECONDS);
  const { error } = await tryClearFailures(handle, {
    poll: async () => ({ state: await poll() }),
    isUnwanted: (failure) => failure.count > getKeptCount(failure),
    canClear: (failure) => getKeptCount(failure) === 0,
    reportProgress,
  });
  return error;
}

const formatFailures = (failures: readonly ResourceFailure[]): string =>
  failures.map(({ resource, node }) => `${resource} on ${node}`).join(', ');

const createFailuresError = (
  { lab }: LabHandle,
  failures: readonly ResourceFailure[],
  cleanupErrors: readonly string[],
): HalabError =>
  new HalabError(
    `The cluster has failures that halab could not clear: ${formatFailures(failures)}.`,
    {
      reason: [...cleanupErrors, 'Resource operations can fail when the host is overloaded.'].join(
        ' ',
      ),
      next: `Run the command again when the host is less busy. To see the failures, run: ${halabCommand(lab.state.name, 'status')}`,
    },
  );

/**
 * Runs `crm_resource --cleanup` to clear a resource's failures on one node. Returns null on
 * success, or else an error message.
 */
async function tryClearFailure(
  { shell }: LabHandle,
  pacemakerNodes: readonly string[],
  { resource, node }: ResourceFailure,
): Promise<string | null> {
  // A remote node has no controller, so its failures are cleared from a cluster node.
  const machine = pacemakerNodes.includes(node) ? node : (pacemakerNodes[0] ?? node);
  // Without --force, the cleanup also erases the failures of the rest of the group or clone.
  const command = `crm_resource --cleanup --force --resource ${shellQuote(resource)} --node ${shellQuote(node)}`;
  const result = await shell.runAsRoot(machine, command, { timeoutMs: 120_000 });
  if (result.reached && result.exitCode === 0) return null;
  const reason = result.stderr.trim() || 'no error message';
  return `The cleanup of ${resource} on ${node} failed (${reason}).`;
}
