import type { Machine } from '../../lab/state/machine.ts';
import type { Emit } from '../../util/events.ts';
import { runStep } from '../../util/step.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import type { Cluster } from '../cluster-handle.ts';
import {
  describeCluster,
  describeNewFencings,
  evaluateLinkFault,
  evaluateOutcomes,
  type FaultObservation,
  type OutcomeResult,
} from './expected-outcome.ts';
import type { InjectedFault } from './inject.ts';
import { getFaultKind } from './kinds/index.ts';
import { sparesSomeLinks } from './links.ts';
import { evaluateVrrpOutcome, usesKeepalived } from './vrrp-outcome.ts';

interface WatchOptions {
  readonly emit: Emit;
  readonly signal?: AbortSignal | undefined;
  /**
   * How long to wait for an outcome. A failover takes a minute under emulation, and a monitor
   * operation adds its interval.
   */
  readonly timeoutSeconds?: number;
  /** The time between two polls. */
  readonly intervalMs?: number;
}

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

/**
 * Polls the cluster after a fault was injected, and reports whether the fault had its expected
 * effect, such as a failover. Polling stops when the timeout passes or the fault expires. This
 * function only reads the cluster state, so it does not lock the lab.
 * @returns The result, or null if this type of fault has no expected effect or the signal aborts
 * the wait.
 */
export async function watchForOutcome(
  cluster: Cluster,
  { fault, before }: InjectedFault,
  { emit, signal, timeoutSeconds: unscaledSeconds = 120, intervalMs = 1000 }: WatchOptions,
): Promise<OutcomeResult | null> {
  const { expectedOutcomes, durationSeconds } = getFaultKind(fault.kind);
  if (expectedOutcomes.length === 0) return null;
  const { machine, parameters, until } = fault;
  // The duration of a fault can shorten the wait, and that duration must not be scaled.
  const timeoutSeconds = scaleTimeout(unscaledSeconds);
  const injectedAt = Date.now();
  const remainingSeconds =
    until === null ? timeoutSeconds : (Date.parse(until) - injectedAt) / 1000;
  const limitSeconds =
    durationSeconds === null
      ? timeoutSeconds
      : Math.max(1, Math.min(timeoutSeconds, remainingSeconds));
  const poll = async (): Promise<FaultObservation> => {
    const now = await cluster.observe({ fencing: true });
    return { machine, parameters, before, now, seconds: (Date.now() - injectedAt) / 1000 };
  };
  const evaluate = (observation: FaultObservation): OutcomeResult | null => {
    const { machines } = cluster.lab;
    if (usesKeepalived(before)) return evaluateVrrpOutcome(observation, machines);
    if (sparesSomeLinks(machines, fault)) return evaluateLinkFault(observation);
    return evaluateOutcomes(expectedOutcomes, observation);
  };
  const title = `Waiting for the cluster to react to the fault (up to ${Math.round(limitSeconds)} s)`;
  return runStep(emit, { step: 'expected-outcome', title }, async () => {
    let last: FaultObservation | null = null;
    const outcome = await waitFor(
      async () => {
        last = await poll();
        const result = evaluate(last);
        return result && { ...result, message: `${result.message}${describeNewFencings(last)}` };
      },
      { timeoutMs: limitSeconds * 1000, scale: false, intervalMs, signal },
    );
    if (outcome !== null || signal?.aborted === true || last === null) return outcome;
    if (limitSeconds < timeoutSeconds)
      return {
        occurred: null,
        message: `The fault lasted only ${Math.round(limitSeconds)} s, which is too short for the cluster to react. ${describeCluster(last)}${describeNewFencings(last)}`,
      };
    return {
      occurred: false,
      message: `The fault did not have its expected effect within ${Math.round(limitSeconds)} s. ${describeCluster(last)}${describeNewFencings(last)}`,
    };
  });
}
