import { getReachableMachines } from '../checks/machines.ts';
import type { VerdictStatus } from '../checks/verdict.ts';
import type { ClusterState } from '../cluster/state.ts';
import { hasResourceManager } from '../cluster/virtual-addresses.ts';
import type { Machine } from '../lab/state/machine.ts';
import { scaleTimeout } from '../util/timeouts.ts';
import {
  type Comparison,
  describeChanges,
  getStatus,
  listLostNodes,
  listNewFencings,
  listPlacements,
} from './changes.ts';
import type { Cluster, TrialOptions } from './cluster-handle.ts';
import type { InjectedFault } from './faults/inject.ts';
import type { ExpectedOutcome } from './faults/kind.ts';
import { getFaultKind } from './faults/kinds/index.ts';
import { isManagedUnit } from './faults/kinds/stop-service.ts';
import { sparesSomeLinks } from './faults/links.ts';
import { listFaults } from './faults/plain.ts';
import { judgeTrial } from './judge.ts';
import { runTrial } from './run.ts';
import type { Expectation } from './steps.ts';

// The trial of `halab fault`: one expectation, for a fault that the learner has injected.

/** A failover takes a minute under emulation, and a monitor operation adds its interval. */
const TIMEOUT_SECONDS = 120;
/** If the fault expires sooner than this, a missing reaction is no failure. */
const MIN_TIMEOUT_SECONDS = 90;
/** The wait ends this long before a fault expires, so that the last poll still sees the fault. */
const LAST_POLL_SECONDS = 15;
/** This covers several Corosync token timeouts, even under emulation. */
const UNAFFECTED_SECONDS = 30;
/** A cluster can take this long to detect a killed daemon, so an earlier status proves nothing. */
const DETECTION_SECONDS = 10;

interface Outcome {
  /** Returns why the outcome cannot be expected, or null. It is given the state before the fault. */
  findObstacle(comparison: Comparison, unit: string | undefined): string | null;
  /** Returns a sentence about what is missing, or null if the outcome has occurred. */
  findProblem(comparison: Comparison): string | null;
  readonly stableSeconds?: number;
}

const findStoppedService = (comparison: Comparison): string | null =>
  listPlacements(comparison).some(({ now }) => now.length === 0) ? 'A service has stopped.' : null;

const findLoss = (comparison: Comparison): string | null =>
  listLostNodes(comparison).length > 0
    ? 'The cluster has lost a node.'
    : findStoppedService(comparison);

const listOwnPlacements = (comparison: Comparison) =>
  listPlacements(comparison).filter(({ before }) => before.includes(comparison.machine));

const listDiskStates = ({ now, machine }: Comparison): string[] =>
  getReachableMachines(now)
    .flatMap(({ name, drbd }) => (name === machine ? drbd : []))
    .flatMap(({ volumes }) => volumes.map(({ disk }) => disk));

const countFailures = (state: ClusterState, machine: string): number =>
  getStatus(state, machine)?.failCounts.reduce((sum, { count }) => sum + count, 0) ?? 0;

const runsPacemaker = (state: ClusterState, machine: string): boolean =>
  getReachableMachines(state).some(({ name, pacemaker }) => name === machine && pacemaker);

const findMissingPacemaker = ({ before, machine }: Comparison): string | null =>
  runsPacemaker(before, machine)
    ? null
    : `Pacemaker was not running on ${machine}, so there is no reaction to observe.`;

function findFailoverObstacle(comparison: Comparison): string | null {
  const { before, machine } = comparison;
  if (listOwnPlacements(comparison).length === 0)
    return `No service ran on ${machine}, so nothing had to move.`;
  const peers = getStatus(before, machine)?.nodes.filter(({ name }) => name !== machine);
  return peers?.every(({ online, standby }) => !online || standby)
    ? `No other node was available to take over from ${machine}.`
    : null;
}

const outcomes: Readonly<Record<ExpectedOutcome, Outcome>> = {
  failover: {
    findObstacle: findFailoverObstacle,
    findProblem: (comparison) =>
      listOwnPlacements(comparison).every(({ now }) => now.some((n) => n !== comparison.machine))
        ? null
        : `No other node has taken over from ${comparison.machine}.`,
  },
  'peer-fenced': {
    findObstacle: findMissingPacemaker,
    findProblem: (comparison) =>
      listNewFencings(comparison).some(({ target }) => target !== comparison.machine)
        ? findStoppedService(comparison)
        : 'No other node has been fenced.',
  },
  rejoined: {
    findObstacle: findMissingPacemaker,
    findProblem: (comparison) =>
      runsPacemaker(comparison.now, comparison.machine)
        ? findLoss(comparison)
        : `Pacemaker does not run on ${comparison.machine}.`,
    stableSeconds: DETECTION_SECONDS,
  },
  restarted: {
    findObstacle({ before }, unit) {
      if (unit === undefined)
        return 'halab cannot tell which resource a process belongs to, so it expects no reaction.';
      return isManagedUnit(before, unit)
        ? null
        : `The cluster does not manage ${unit}, so it does not react when that service stops.`;
    },
    findProblem: (comparison) =>
      countFailures(comparison.now, comparison.machine) >
      countFailures(comparison.before, comparison.machine)
        ? findStoppedService(comparison)
        : 'No monitor operation has detected the failure.',
  },
  unaffected: {
    findObstacle: ({ before, machine }) =>
      getStatus(before, machine) ? null : 'No node ran Pacemaker, so halab observes no reaction.',
    findProblem: findLoss,
    stableSeconds: UNAFFECTED_SECONDS,
  },
  diskless: {
    findObstacle: (comparison) =>
      listDiskStates(comparison).length > 0
        ? null
        : `${comparison.machine} has no DRBD resource, so the fault has no effect to observe.`,
    findProblem: (comparison) =>
      listDiskStates(comparison).includes('Diskless')
        ? findStoppedService(comparison)
        : `DRBD on ${comparison.machine} is not in the state Diskless.`,
  },
};

const usesKeepalived = (state: ClusterState): boolean =>
  !hasResourceManager(state) &&
  getReachableMachines(state).some(({ units }) => units['keepalived.service']?.active === 'active');

/** Tells the user how the cluster should react to a fault that has just been injected. */
export function describeExpectation(
  machines: readonly Machine[],
  { fault, before }: InjectedFault,
): string {
  const { expectation, expectedOutcomes } = getFaultKind(fault.kind);
  const isNode = machines.some(({ name, role }) => name === fault.machine && role === 'node');
  const isVrrp = usesKeepalived(before);
  if (sparesSomeLinks(machines, fault))
    return `The fault leaves the other links of ${fault.machine} alone. Traffic that has a redundant path continues, and only traffic that depends on this link is affected.`;
  if (!isNode && (isVrrp || expectedOutcomes.includes('failover')))
    return `${fault.machine} is not a cluster node, so the fault affects only what depends on that machine.`;
  return isVrrp
    ? 'A backup takes over the virtual IP addresses if it stops receiving VRRP advertisements, or if the fault affects something that keepalived tracks on the master.'
    : expectation;
}

/** How a cluster has reacted to a fault. The status is null if no reaction was required. */
export interface Reaction {
  readonly status: VerdictStatus | null;
  readonly message: string;
}

/**
 * Waits until the cluster shows one of the expected outcomes of a fault and has settled. It only
 * reads the cluster's state, so the caller needs no lock.
 * @returns Null if the kind of fault has no expected outcome.
 * @throws HalabError (exit 130) if the signal aborts.
 */
export async function waitForReaction(
  cluster: Cluster,
  { fault, before }: InjectedFault,
  options: TrialOptions,
): Promise<Reaction | null> {
  const { machines, state } = cluster.lab;
  const { expectedOutcomes } = getFaultKind(fault.kind);
  if (expectedOutcomes.length === 0) return null;
  const compare = (now: ClusterState) => ({ machines, machine: fault.machine, before, now });
  // These outcomes get no verdict: they depend on what keepalived tracks, or on the links in use.
  const advisoryOutcome: ExpectedOutcome | false =
    (usesKeepalived(before) && 'failover') || (sparesSomeLinks(machines, fault) && 'unaffected');
  const candidates = (advisoryOutcome ? [advisoryOutcome] : expectedOutcomes).map(
    (name) => outcomes[name],
  );
  const obstacles = candidates.map(({ findObstacle }) =>
    findObstacle(compare(before), fault.parameters.unit),
  );
  // The first outcome is the expected one. The others are accepted in its place, but never required.
  if (obstacles[0]) return { status: null, message: obstacles[0] };
  const expected = candidates.filter((_, index) => obstacles[index] === null);

  const expiresAtMs = fault.until === null ? Number.POSITIVE_INFINITY : Date.parse(fault.until);
  const limitSeconds = Math.min(
    scaleTimeout(advisoryOutcome ? UNAFFECTED_SECONDS : TIMEOUT_SECONDS),
    Math.max(0, (expiresAtMs - Date.now()) / 1000 - LAST_POLL_SECONDS),
  );
  // A fault that needs no revert is never listed.
  const isListed = (): boolean => listFaults(cluster).some(({ since }) => since === fault.since);
  const wasListed = isListed();
  const isReverted = (): boolean => wasListed && !isListed();
  const expectation: Expectation = {
    type: 'expect',
    findProblem(now) {
      if (isReverted()) return null;
      const problems = expected.map(({ findProblem }) => findProblem(compare(now)));
      return problems.includes(null) ? null : (problems[0] ?? null);
    },
    stableSeconds: Math.max(...expected.map(({ stableSeconds = 0 }) => stableSeconds)),
    // A cluster that must stay unaffected has failed at its first loss.
    patience: {
      timeoutSeconds: expected.includes(outcomes.unaffected) ? 0 : limitSeconds,
      isFixedDeadline: true,
    },
  };
  const title = `Waiting for the cluster to react to the fault (up to ${Math.round(limitSeconds)} s)`;
  const stage = { type: 'stage', step: 'expected-outcome', title, steps: [expectation] } as const;
  const evidence = await runTrial(cluster, { steps: [stage], givenFault: fault }, options);
  const { status, verdicts } = judgeTrial(evidence, state.name);
  const { state: last, result } = evidence.steps.at(-1) ?? {};
  const changes = last ? describeChanges(compare(last)) : '';
  const isTooShort = status !== 'passed' && !advisoryOutcome && limitSeconds < MIN_TIMEOUT_SECONDS;
  if (isReverted()) return { status: null, message: `The fault has been reverted. ${changes}` };
  if (isTooShort || result?.code === 'trial.fault-ended')
    return { status: null, message: `The fault is too short for a verdict. ${changes}` };
  const problems = advisoryOutcome ? [] : verdicts.map((verdict) => verdict.evidence);
  const message = [...problems, changes].join(' ').trim() || 'The cluster has settled.';
  return { status: advisoryOutcome ? null : status, message };
}
