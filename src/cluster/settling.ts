import { membersFor, stacks } from './stacks/index.ts';
import type { ClusterState, ReachableMachine } from './state.ts';

/** Whether all machines answer and the cluster is at rest: what is judged by this state now is so a moment later too. */
export const isSettled = (state: ClusterState): boolean =>
  Object.values(state.machines).every(({ reachable }) => reachable) &&
  settlingReason(state) === null;

/** Whether every machine that was asked has answered, and each part of its answer could be read. */
export const isAllRead = ({ machines }: ClusterState): boolean =>
  Object.values(machines).every((one) => one.reachable && one.problems.length === 0);

/** Whether a command on some machine did not end in time. */
export const isLate = ({ machines }: ClusterState): boolean =>
  Object.values(machines).some(
    (machine) =>
      machine.reachable && Object.values(machine.answers).some(({ exitCode }) => exitCode === null),
  );

/** The node that all nodes that answer have as the DC; null when there is none, or one of them could not tell. */
export function dcIn({ machines }: ClusterState): string | null {
  const answering = Object.values(machines).filter((machine) => machine.reachable);
  if (answering.some(({ problems }) => problems.some(({ part }) => part === 'pacemaker')))
    return null;
  const named = answering.flatMap(({ pacemaker }) => (pacemaker === null ? [] : [pacemaker.dc]));
  const [dc = null] = named;
  return named.every((other) => other === dc) ? dc : null;
}

/**
 * Why the cluster is still on the move, in a sentence; null when it is at rest. A judgement about a
 * cluster at rest stands; one about a cluster on the move may be about to change.
 */
export function settlingReason(state: ClusterState): string | null {
  const answering = Object.values(state.machines).filter((machine) => machine.reachable);
  for (const machine of answering) {
    const reason =
      startingOn(machine) ?? stacks.flatMap((stack) => stack.unrest(machine, answering) ?? [])[0];
    if (reason !== undefined) return reason;
  }
  return unnoticed(state, answering);
}

function startingOn({ name, units }: ReachableMachine): string | null {
  const moving = Object.entries(units).find(
    // systemd starts a failing service again and again (auto-restart): that is no move to wait for.
    ([, { active, sub }]) =>
      (active === 'activating' && sub !== 'auto-restart') || active === 'deactivating',
  );
  if (moving !== undefined) return `On ${name} ${moving[0]} is ${moving[1].active}.`;
  return null;
}

/** A machine that is gone and that the others still take for a member. */
function unnoticed(state: ClusterState, answering: readonly ReachableMachine[]): string | null {
  for (const machine of Object.values(state.machines)) {
    if (machine.reachable) continue;
    const believer = answering.find((other) => membersFor(other).includes(machine.name));
    if (believer !== undefined) {
      return `${machine.name} cannot be reached, and ${believer.name} has not noticed it yet.`;
    }
  }
  return null;
}
