import { getHeartbeatBusyReason } from './stacks/heartbeat/status.ts';
import { getMembersSeenBy } from './stacks/index.ts';
import { getPacemakerBusyReason } from './stacks/pacemaker/busy-reason.ts';
import type { ClusterState, ReachableMachine } from './state.ts';

/**
 * Returns true if all machines are reachable and the cluster is idle. The state is then stable, so
 * the result of a lesson's check is unlikely to change a moment later.
 */
export const isSettled = (state: ClusterState): boolean =>
  Object.values(state.machines).every(({ reachable }) => reachable) &&
  getBusyReason(state) === null;

/** Returns true if every machine responded and every part of its response could be parsed. */
export const isFullyCollected = ({ machines }: ClusterState): boolean =>
  Object.values(machines).every((machine) => machine.reachable && machine.problems.length === 0);

/**
 * Returns true if a custom command timed out on any machine. A lesson can define such shell
 * commands to test the learner's work on the VMs (see `ObserveOptions.commands`).
 */
export const hasTimedOutCommand = ({ machines }: ClusterState): boolean =>
  Object.values(machines).some(
    (machine) =>
      machine.reachable &&
      Object.values(machine.commandOutputs).some(({ exitCode }) => exitCode === null),
  );

/**
 * Returns the name of Pacemaker's designated controller (DC) if all reachable nodes report the same
 * DC. Returns null if there is no DC, if the nodes disagree, or if a node's Pacemaker status could
 * not be read.
 */
export function findAgreedDc({ machines }: ClusterState): string | null {
  const reachable = Object.values(machines).filter((machine) => machine.reachable);
  if (reachable.some(({ problems }) => problems.some(({ part }) => part === 'pacemaker')))
    return null;
  const reportedDcs = reachable.flatMap(({ pacemaker }) =>
    pacemaker === null ? [] : [pacemaker.dc],
  );
  const [dc = null] = reportedDcs;
  return reportedDcs.every((other) => other === dc) ? dc : null;
}

/**
 * Returns a sentence that explains why the cluster is not idle yet, such as "node2 is joining the
 * cluster.", or null if it is idle.
 */
export function getBusyReason(state: ClusterState): string | null {
  const reachable = Object.values(state.machines).filter((machine) => machine.reachable);
  for (const machine of reachable) {
    const reason =
      describeChangingUnit(machine) ??
      getPacemakerBusyReason(machine, reachable) ??
      getHeartbeatBusyReason(machine, machine.units['heartbeat.service']?.active === 'active');
    if (reason !== null) return reason;
  }
  return describeUndetectedLoss(state);
}

function describeChangingUnit({ name, units }: ReachableMachine): string | null {
  const changing = Object.entries(units).find(
    // systemd restarts a failing service endlessly (auto-restart), so waiting for it is pointless.
    ([, { active, sub }]) =>
      (active === 'activating' && sub !== 'auto-restart') || active === 'deactivating',
  );
  if (changing === undefined) return null;
  const [unitName, { active: activeState }] = changing;
  return `${unitName} is ${activeState} on ${name}.`;
}

/**
 * Detects that a machine is unreachable while another node still lists that machine as a cluster
 * member. Returns a sentence that names the machine and the node, or null if no machine is in this
 * state.
 */
export function describeUndetectedLoss(state: ClusterState): string | null {
  const reachable = Object.values(state.machines).filter((machine) => machine.reachable);
  for (const machine of Object.values(state.machines)) {
    if (machine.reachable) continue;
    const unaware = reachable.find((other) => getMembersSeenBy(other).includes(machine.name));
    if (unaware !== undefined) {
      return `${machine.name} is unreachable, but ${unaware.name} has not detected the failure yet.`;
    }
  }
  return null;
}
