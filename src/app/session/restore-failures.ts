import type { ClusterState } from '../../cluster/state.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { shellQuote } from '../../util/quote.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import type { ReportProgress } from '../../util/step.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import type { ResourceFailure } from './checkpoint-file.ts';
import type { Session } from './session.ts';

// An emulated VM is very slow just after a restore, because QEMU has to translate all of its code
// again. On a busy host, a monitor operation that runs during this time can exceed its timeout, and
// Pacemaker then records a failure and restarts the resource. This module finds and clears those
// failures, so that the learner does not start with problems that halab caused.

/** Pacemaker's value for INFINITY. JSON cannot store JavaScript's `Infinity`. */
const PACEMAKER_INFINITY = 1_000_000;

/** How long to wait for running operations, and for Pacemaker to finish a recovery. */
const WAIT_SECONDS = 45;

/** A cleanup makes Pacemaker probe the resource, and on a busy host that can time out too. */
const MAX_CLEANUP_ROUNDS = 3;

const isSameTarget = (a: ResourceFailure, b: ResourceFailure): boolean =>
  a.resource === b.resource && a.node === b.node;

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
  return views
    .flatMap(({ failCounts, failures }) => [
      ...failCounts,
      ...failures.map((failure) => ({ ...failure, count: 1 })),
    ])
    .map(({ resource, node, count }) => ({
      resource,
      node,
      count: Math.min(count, PACEMAKER_INFINITY),
    }))
    .toSorted((a, b) => b.count - a.count)
    .filter((failure, index, all) => all.findIndex((b) => isSameTarget(failure, b)) === index);
}

/**
 * Waits until Pacemaker finishes its in-progress resource operations, such as monitor operations,
 * on the given nodes. Queries the nodes through the guest agent if the provider has one, because an
 * SSH handshake takes seconds after a checkpoint restore.
 * @returns False if an operation is still running after WAIT_SECONDS or a node did not respond.
 */
export async function waitForRunningOperations(
  { provider, shell }: Session,
  nodes: readonly string[],
): Promise<boolean> {
  const script = loadShellScript('app/session/scripts/wait-for-operations.sh', {
    timeout_seconds: scaleTimeout(WAIT_SECONDS),
  });
  const timeoutMs = (WAIT_SECONDS + 15) * 1000;
  const results = await Promise.all(
    nodes.map((node) => (provider.agent ?? shell).runAsRoot(node, script, { timeoutMs })),
  );
  return results.every(({ reached, exitCode }) => reached && exitCode === 0);
}

interface SavedFailures {
  readonly pacemakerNodes: readonly string[];
  readonly failures: readonly ResourceFailure[];
}

interface CleanupOptions {
  /** Returns the cluster state as soon as all nodes are back. */
  readonly poll: () => Promise<ClusterState>;
  readonly reportProgress: ReportProgress;
  readonly emit: Emit;
}

/**
 * Waits until Pacemaker is idle, then clears the resource failures that were caused by restoring a
 * checkpoint. A resource may already have failed on the same node before the checkpoint was saved.
 * That resource is skipped, because a cleanup would also erase the older failure.
 *
 * If a failure cannot be cleared, this emits a note instead of throwing. An exception would leave
 * the restore marked as unfinished. The next command would then repeat the restore and discard the
 * learner's work.
 */
export async function clearNewFailures(
  session: Session,
  saved: SavedFailures,
  { poll, reportProgress, emit }: CleanupOptions,
): Promise<void> {
  const getSavedCount = (failure: ResourceFailure): number =>
    saved.failures.find((candidate) => isSameTarget(candidate, failure))?.count ?? 0;
  let cleanupErrors: string[] = [];
  for (let round = 0; ; round += 1) {
    await session.waitForIdle(WAIT_SECONDS);
    const added = listResourceFailures(await poll()).filter(
      (failure) => failure.count > getSavedCount(failure),
    );
    const clearable = added.filter((failure) => getSavedCount(failure) === 0);
    if (clearable.length === 0 || round === MAX_CLEANUP_ROUNDS) {
      if (added.length > 0) emit(createRemainingFailuresNote(session, added, cleanupErrors));
      return;
    }
    reportProgress(`clearing failures caused by the restore: ${formatFailures(clearable)}`);
    cleanupErrors = [];
    for (const failure of clearable) {
      const error = await tryClearFailure(session, saved.pacemakerNodes, failure);
      if (error !== null) cleanupErrors.push(error);
    }
    await waitForRunningOperations(session, saved.pacemakerNodes);
  }
}

const formatFailures = (failures: readonly ResourceFailure[]): string =>
  failures.map(({ resource, node }) => `${resource} on ${node}`).join(', ');

const createRemainingFailuresNote = (
  { lab }: Session,
  failures: readonly ResourceFailure[],
  cleanupErrors: readonly string[],
) =>
  ({
    type: 'note',
    code: 'restore-left-failures',
    text: [
      `Pacemaker recorded new failures during the restore: ${formatFailures(failures)}.`,
      ...cleanupErrors,
      'High load on the host can cause resource failures during a restore. Try restoring again when the host is less busy.',
      `To see the failures, run: ${halabCommand(lab.state.name, 'status')}`,
    ].join(' '),
  }) as const;

/**
 * Runs `crm_resource --cleanup` to clear a resource's failures on one node. Returns null on
 * success, or else an error message.
 */
async function tryClearFailure(
  { shell }: Session,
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
