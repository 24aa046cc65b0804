import { isAgentForUnit } from '../../checks/agents/index.ts';
import type { ResourceGroup } from '../../cluster/heartbeat-state.ts';
import type { Fencing, PacemakerStatus, RunningResource } from '../../cluster/pacemaker-state.ts';
import { findGroupHolders, getGroupAddresses } from '../../cluster/stacks/heartbeat/status.ts';
import type { ClusterState, ReachableMachine } from '../../cluster/state.ts';
import { formatList } from '../../util/format-list.ts';
import type { ExpectedOutcome, FaultParameters } from './kind.ts';

/** An injected fault, with the cluster's state before the injection and now. */
export interface FaultObservation {
  readonly machine: string;
  readonly parameters: FaultParameters;
  readonly before: ClusterState;
  readonly now: ClusterState;
  /** The time since the injection. */
  readonly seconds: number;
}

/**
 * The result of watching a fault. `occurred` is null if the expected outcome did not apply, for
 * example because the machine ran no resources.
 */
export interface OutcomeResult {
  readonly occurred: boolean | null;
  readonly message: string;
}

/**
 * How long nothing may be lost for the cluster to count as unaffected. It covers several Corosync
 * token timeouts, even under emulation.
 */
export const UNAFFECTED_SECONDS = 30;

/**
 * How long the cluster may take to detect a killed daemon. A healthy status before that proves
 * nothing.
 */
const DETECTION_SECONDS = 10;

/**
 * Determines whether the cluster has reacted to an injected fault as expected. `expected` lists the
 * acceptable reactions, such as a failover. Returns the result for the first reaction that can
 * already be confirmed or ruled out. Returns null if it is too early to tell.
 */
export function evaluateOutcomes(
  expected: readonly ExpectedOutcome[],
  observation: FaultObservation,
): OutcomeResult | null {
  const outcomes = expected.map((entry) => evaluators[entry](observation));
  return outcomes.find((outcome) => outcome !== null) ?? null;
}

/**
 * Reports the effect of a fault on some of a machine's links. Losing a node is not unexpected here,
 * because the cluster may not be configured to use the other links.
 */
export function evaluateLinkFault(observation: FaultObservation): OutcomeResult | null {
  const result = evaluators.unaffected(observation);
  return result?.occurred === false ? notApplicable(result.message) : result;
}

/**
 * Returns a short summary of the cluster's state. The user sees this summary when an injected fault
 * has not had its expected effect in time. The summary lists the online nodes. For each resource
 * that ran on the faulty machine before the fault, it also says where the resource runs now.
 */
export function describeCluster({ machine, before, now }: FaultObservation): string {
  const status = getPeerStatus(now, machine) ?? getPacemakerStatus(now, machine);
  if (status === null)
    return 'The state of the cluster is unknown, because no node reports a Pacemaker status.';
  const states = getMovableResources(before, machine).map(({ id, role }) => {
    const runningOn = status.resources
      .filter((entry) => entry.id === id && entry.active)
      .flatMap((entry) => entry.nodes);
    const verb = role === 'Promoted' ? 'is active' : 'runs';
    return runningOn.length === 0
      ? `${id} ${verb} nowhere`
      : `${id} ${verb} on ${formatList(runningOn)}`;
  });
  const members = status.nodes.filter(({ online }) => online).map(({ name }) => name);
  return `Online: ${formatList(members)}. ${states.length === 0 ? '' : `${formatList(states)}.`}`.trim();
}

/**
 * Returns one sentence, such as "node1 was fenced by node2.", for each fencing operation since the
 * fault was injected. Each sentence starts with a space, so that callers can append the text to a
 * message. Returns "" if no node was fenced or the fencing history is unavailable.
 */
export const describeNewFencings = (observation: FaultObservation): string =>
  findNewFencings(observation)
    .map(({ target, by }) => ` ${target} was fenced by ${by ?? 'an unknown node'}.`)
    .join('');

/**
 * Returns the fencing operations that Pacemaker has recorded since the fault was injected. It
 * compares the current fencing history (`now`) with the earlier history (`before`). The histories
 * of all nodes are merged, because a node that was just fenced has an incomplete history. Returns
 * [] if the earlier history is unavailable, because old entries would then look new.
 */
function findNewFencings({ before, now }: Pick<FaultObservation, 'before' | 'now'>): Fencing[] {
  const hasHistory = Object.keys(before.machines).some(
    (name) => (getPacemakerStatus(before, name)?.fencings ?? null) !== null,
  );
  if (!hasHistory) return [];
  const known = indexFencings(before);
  return [...indexFencings(now)].filter(([key]) => !known.has(key)).map(([, fencing]) => fencing);
}

const indexFencings = (state: ClusterState): Map<string, Fencing> =>
  new Map(
    Object.keys(state.machines)
      .flatMap((name) => getPacemakerStatus(state, name)?.fencings ?? [])
      .filter(({ status, action }) => status === 'success' && action !== 'on')
      .map((fencing) => [`${fencing.target} ${fencing.at}`, fencing]),
  );

const evaluators: Readonly<
  Record<ExpectedOutcome, (observation: FaultObservation) => OutcomeResult | null>
> = {
  failover({ machine, before, now, seconds }) {
    const groups = getHeldGroups(before, machine);
    if (groups.length > 0) return evaluateHeartbeatFailover(groups, { machine, now, seconds });
    const movableResources = getMovableResources(before, machine);
    if (movableResources.length === 0)
      return notApplicable(`No resource ran on ${machine}, so nothing had to move.`);
    const others = getPeerStatus(before, machine)?.nodes.some(
      ({ name, online, standby }) => name !== machine && online && !standby,
    );
    if (others !== true)
      return notApplicable(`No other node was available to take over the resources of ${machine}.`);
    const status = getPeerStatus(now, machine);
    if (status === null) return null;
    const newNodes = movableResources.map(({ id, role }) => findNewNode(status, id, role, machine));
    if (newNodes.some((node) => node === null)) return null;
    return occurred(
      `${formatList([...new Set(newNodes.filter((node) => node !== null))])} took over the resources of ${machine} (${formatList(movableResources.map(({ id }) => id))}) within ${Math.round(seconds)} s.`,
    );
  },
  'peer-fenced'({ machine, before, now, seconds }) {
    const others = findNewFencings({ before, now }).filter(({ target }) => target !== machine);
    if (others.length === 0 || getPacemakerStatus(now, machine) === null) return null;
    return occurred(
      `${machine} stayed up and another node was fenced within ${Math.round(seconds)} s.`,
    );
  },
  rejoined({ machine, before, now, seconds }) {
    const earlier = getPacemakerStatus(before, machine);
    if (earlier === null)
      return notApplicable(
        `Pacemaker was not running on ${machine} before the fault, so halab does not wait for the node to rejoin the cluster.`,
      );
    if (seconds < DETECTION_SECONDS) return null;
    const views = [getPacemakerStatus(now, machine), getPeerStatus(now, machine)];
    const isMember = (status: PacemakerStatus | null): boolean =>
      status?.nodes.some(
        ({ name, online, pending, unclean }) => name === machine && online && !pending && !unclean,
      ) === true && findLostResources(before, status).length === 0;
    if (!views.every(isMember) || getPacemakerStatus(now, machine)?.dcState === 'S_STARTING')
      return null;
    return occurred(
      `Within ${Math.round(seconds)} s, ${machine} rejoined the cluster and all resources were running again.`,
    );
  },
  restarted({ machine, parameters: { unit = '' }, before, now, seconds }) {
    const resource = getPacemakerStatus(before, machine)?.resources.find(({ agent }) =>
      isAgentForUnit(agent, unit),
    );
    if (resource === undefined)
      return notApplicable(
        `The cluster does not manage ${unit}, so it does not react when that service stops.`,
      );
    const status = getPacemakerStatus(now, machine) ?? getPeerStatus(now, machine);
    if (
      status === null ||
      countFailures(status, resource.id) <=
        countFailures(getPacemakerStatus(before, machine), resource.id)
    )
      return null;
    const [running] = status.resources.filter(
      ({ id, active, pending, failed }) =>
        id === resource.id && active && pending === null && !failed,
    );
    if (running === undefined) return null;
    return occurred(
      `Pacemaker's monitor operation detected that ${resource.id} had stopped. The cluster restarted the resource on ${formatList(running.nodes)} within ${Math.round(seconds)} s.`,
    );
  },
  unaffected({ machine, before, now, seconds }) {
    const earlier = getPacemakerStatus(before, machine) ?? getPeerStatus(before, machine);
    if (earlier === null)
      return notApplicable(
        'No cluster was running when the fault was injected, so there is no cluster reaction to observe.',
      );
    const status = getPeerStatus(now, machine) ?? getPacemakerStatus(now, machine);
    if (status === null) return null;
    const lostNodes = earlier.nodes
      .filter(({ online }) => online)
      .filter(({ name }) => status.nodes.find((node) => node.name === name)?.online !== true)
      .map(({ name }) => name);
    const stopped = findLostResources(before, status);
    if (lostNodes.length > 0 || stopped.length > 0)
      return {
        occurred: false,
        message: `Within ${Math.round(seconds)} s of the fault, the cluster lost these nodes or resources: ${formatList([...lostNodes, ...stopped])}.`,
      };
    return seconds < UNAFFECTED_SECONDS
      ? null
      : occurred(
          `No node went offline and no resource stopped in the ${Math.round(seconds)} s after the fault.`,
        );
  },
  diskless({ machine, before, now, seconds }) {
    if (getDiskStates(before, machine).length === 0)
      return notApplicable(
        `${machine} has no DRBD resource, so the fault has no effect to observe.`,
      );
    const status = getPacemakerStatus(now, machine) ?? getPeerStatus(now, machine);
    const disks = getDiskStates(now, machine);
    if (disks.length === 0 || disks.some((disk) => disk !== 'Diskless')) return null;
    if (
      getPacemakerStatus(before, machine) !== null &&
      (status === null || findLostResources(before, status).length > 0)
    )
      return null;
    return occurred(
      `Within ${Math.round(seconds)} s, DRBD on ${machine} switched to running without its local disk (state Diskless). All cluster resources are still running.`,
    );
  },
};

const occurred = (message: string): OutcomeResult => ({ occurred: true, message });
const notApplicable = (message: string): OutcomeResult => ({ occurred: null, message });

/**
 * Returns the Heartbeat resource groups (lines of haresources) that currently run on the named
 * machine, or [] if the machine is unreachable.
 */
export function getHeldGroups({ machines }: ClusterState, name: string): readonly ResourceGroup[] {
  const machine = machines[name];
  if (machine?.reachable !== true) return [];
  const groups = machine.heartbeat?.haresources?.groups ?? [];
  return groups.filter((group) => findGroupHolders(group, [machine]).length > 0);
}

/**
 * Checks whether Heartbeat has moved the given resource groups off the faulty machine. Returns a
 * successful result once every group runs on another node with its IP addresses up, and null until
 * then.
 */
function evaluateHeartbeatFailover(
  groups: readonly ResourceGroup[],
  { machine, now, seconds }: Pick<FaultObservation, 'machine' | 'now' | 'seconds'>,
): OutcomeResult | null {
  const others = Object.values(now.machines).filter(
    (entry): entry is ReachableMachine => entry.reachable && entry.name !== machine,
  );
  const newNodes = groups.map((group) =>
    findGroupHolders(group, others).find(({ addresses }) =>
      getGroupAddresses(group).every((address) => addresses.some(({ ip }) => ip === address)),
    ),
  );
  if (newNodes.includes(undefined)) return null;
  const names = [...new Set(newNodes.map((node) => node?.name ?? ''))];
  const resourceNames = groups.flatMap(({ resources }) =>
    resources.map(({ script, args }) => [script, ...args].join('::')),
  );
  return occurred(
    `${formatList(names)} took over the resources of ${machine} (${formatList(resourceNames)}) within ${Math.round(seconds)} s.`,
  );
}

/**
 * Returns the Pacemaker cluster status that the named machine reports. Returns null if the machine
 * is unreachable or reports no status.
 */
function getPacemakerStatus({ machines }: ClusterState, name: string): PacemakerStatus | null {
  const machine = machines[name];
  return machine?.reachable === true ? machine.pacemaker : null;
}

/**
 * Returns the Pacemaker cluster status as reported by any machine other than the excluded machine.
 * Returns null if none of those machines reports a status.
 * @param except The name of the machine to exclude.
 */
function getPeerStatus(state: ClusterState, except: string): PacemakerStatus | null {
  const names = Object.keys(state.machines).filter((name) => name !== except);
  const statuses = names.flatMap((name) => getPacemakerStatus(state, name) ?? []);
  // A node without quorum knows nothing about the others.
  return statuses.find(({ quorate }) => quorate) ?? statuses[0] ?? null;
}

/**
 * Returns the Pacemaker resources that must move to another node if the given machine fails. These
 * are the resources that ran on the machine before the fault. Clone instances are left out because
 * they do not move. A promoted instance is included, because its role does move.
 */
const getMovableResources = (before: ClusterState, machine: string): readonly RunningResource[] =>
  (getPacemakerStatus(before, machine) ?? getPeerStatus(before, machine))?.resources.filter(
    ({ active, role, nodes, parents }) =>
      active &&
      nodes.includes(machine) &&
      (role === 'Promoted' || !parents.some(({ kind }) => kind === 'clone')),
  ) ?? [];

/**
 * Returns the name of the node that has taken over a resource from the faulty machine, or null if
 * no node has. The resource must be running on the new node in the same role as before (such as
 * Promoted), with no failure or pending action.
 */
const findNewNode = (
  { resources }: PacemakerStatus,
  resourceId: string,
  formerRole: string,
  machine: string,
): string | null =>
  resources
    .filter(
      ({ id, active, role, pending, failed }) =>
        id === resourceId && active && role === formerRole && pending === null && !failed,
    )
    .flatMap(({ nodes }) => nodes)
    .find((name) => name !== machine) ?? null;

/**
 * Returns the IDs of the resources that ran before the fault but have no healthy, active instance
 * in the given Pacemaker status.
 */
function findLostResources(before: ClusterState, status: PacemakerStatus): string[] {
  const movableResources = Object.keys(before.machines).flatMap((name) =>
    getMovableResources(before, name),
  );
  return [...new Set(movableResources.map(({ id }) => id))].filter(
    (id) => !status.resources.some((entry) => entry.id === id && entry.active && !entry.failed),
  );
}

const countFailures = (status: PacemakerStatus | null, resource: string): number =>
  status?.failCounts
    .filter((entry) => entry.resource === resource)
    .reduce((sum, { count }) => sum + count, 0) ?? 0;

const getDiskStates = ({ machines }: ClusterState, name: string): string[] => {
  const machine = machines[name];
  return machine?.reachable === true
    ? machine.drbd.flatMap(({ volumes }) => volumes.map(({ disk }) => disk))
    : [];
};
