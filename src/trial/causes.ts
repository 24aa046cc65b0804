import { isDeepStrictEqual } from 'node:util';
import { earlyRejoinMessage } from '../checks/early-rejoin.ts';
import { getReachableMachines } from '../checks/machines.ts';
import type { Message } from '../checks/messages.ts';
import { getRunningClusterUnits } from '../cluster/stacks/index.ts';
import type { ClusterState, ReachableMachine } from '../cluster/state.ts';
import { message } from './messages.ts';

// Pure functions that find what went wrong first. The checks that fail show its consequences.

const RESTART_LOOP_FAIL_COUNT = 10;

const listViews = (state: ClusterState | null) =>
  state === null ? [] : getReachableMachines(state).flatMap(({ pacemaker }) => pacemaker ?? []);

/**
 * Finds a resource that fails after each start. Such a cluster never stays idle.
 * @param first The first state of the trial, whose failures do not count. It is null after a boot.
 */
export function findRestartLoop(state: ClusterState, first: ClusterState | null): Message | null {
  const earlier = listViews(first).flatMap(({ failCounts }) => failCounts);
  for (const { resource, node, count } of listViews(state).flatMap((view) => view.failCounts)) {
    const old = earlier.find((entry) => entry.resource === resource && entry.node === node);
    // One failed start sets the count to INFINITY, and Pacemaker then tries another node.
    if (Number.isFinite(count) && count - (old?.count ?? 0) >= RESTART_LOOP_FAIL_COUNT)
      return message('trial.restart-loop', { subject: resource, node, count });
  }
  return null;
}

/**
 * Finds a reason for which an idle cluster is unlikely to recover, or returns null.
 * @param first The first state of the trial, whose failures do not count.
 * @param before A state whose cluster services should run again, if there is one.
 */
export function findCause(
  state: ClusterState,
  first: ClusterState | null,
  before: ClusterState | undefined,
): Message | null {
  for (const machine of getReachableMachines(state)) {
    if (machine.hasRejoinedEarly)
      return earlyRejoinMessage('rejoin.failed', { node: machine.name });
    const stopped = before && findStoppedUnit(machine, before);
    if (stopped) return stopped;
  }
  const earlier = listViews(first).flatMap(({ failures }) => failures);
  const failure = listViews(state)
    .flatMap(({ failures }) => failures)
    .filter((candidate) => !earlier.some((old) => isDeepStrictEqual(old, candidate)))
    .find(({ operation }) => operation === 'start' || operation === 'promote');
  if (failure === undefined) return null;
  const { resource: subject, node, operation, exitReason, exitStatus } = failure;
  const reason = exitReason || exitStatus;
  return message('trial.failed-action', { subject, node, operation, reason });
}

function findStoppedUnit({ name: node, units }: ReachableMachine, before: ClusterState) {
  const names = getRunningClusterUnits(before, node);
  const failed = names.find((name) => units[name]?.active === 'failed');
  if (failed !== undefined)
    return message('trial.failed-unit', { subject: failed.replace('.service', ''), node });
  // The last unit starts the others.
  const unit = names.at(-1) ?? '';
  const isDisabled = units[unit]?.active === 'inactive' && units[unit].enabled !== 'enabled';
  return isDisabled ? message('trial.disabled-unit', { unit, node }) : null;
}
