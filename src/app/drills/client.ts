import { listActiveNodes } from '../../checks/active-node.ts';
import { defineMessages, type Message } from '../../checks/messages.ts';
import { failed, passed, type Verdict } from '../../checks/verdict.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { FaultDrill, OutageSpec } from '../../course/model/lesson.ts';
import type { Lab } from '../../lab/state/lab.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { formatOutageDuration } from './format-outage.ts';
import type { Outage } from './outage.ts';

/**
 * Chooses the client machine that measures a drill's outage. Returns null if the drill does not
 * measure an outage.
 *
 * The drill names its preferred client in `outage.from`. If that machine is also the target of the
 * fault, this chooses another machine, preferably on the service's network. For a fault of kind
 * `script`, this keeps the preferred client, because the script may be meant to run on the client.
 * The same applies to a fault on one link, because the client may be meant to use its other links.
 */
export function pickClient(lab: Lab, { outage, fault }: FaultDrill, target: string): string | null {
  if (outage === undefined) return null;
  const named = lab.machines.find(
    ({ name }) =>
      name === outage.from &&
      (name !== target || fault.kind === 'script' || 'link' in fault.parameters),
  );
  const others = lab.machines.filter(({ name }) => name !== target);
  // A command can connect to any address, so assume that it uses the virtual IP address.
  const serviceIp = outage.ping ?? lab.variables.vip ?? '';
  const neighbour = others.find((machine) => isOnSubnet(machine, serviceIp));
  return (named ?? neighbour ?? others[0])?.name ?? null;
}

/** Returns whether a machine has an address in the same /24 network as `address`. */
const isOnSubnet = ({ links }: Machine, address: string): boolean =>
  links.some(({ ip }) => ip !== null && address.startsWith(ip.replace(/\d+$/, '')));

/**
 * Returns whether the cluster has reacted to a fault in a way that lasts: the service runs on
 * another node, or Pacemaker has counted a new failure.
 * @param active Identifies the service, if the drill does.
 */
export function hasReacted(
  active: FaultDrill['active'],
  before: ClusterState,
  now: ClusterState,
  machines: readonly Machine[],
): boolean {
  if (countFailures(now) > countFailures(before)) return true;
  if (active === undefined) return false;
  const formerNodes = listActiveNodes(active, { state: before, machines });
  const nodes = listActiveNodes(active, { state: now, machines }) ?? [];
  return formerNodes !== null && nodes.some((node) => !formerNodes.includes(node));
}

/** Returns the sum of all fail counts, as the node that knows the most reports it. */
const countFailures = ({ machines }: ClusterState): number =>
  Math.max(
    ...Object.values(machines)
      .map((machine) => (machine.reachable ? (machine.pacemaker?.failCounts ?? []) : []))
      .map((failCounts) => failCounts.reduce((sum, { count }) => sum + count, 0)),
  );

/**
 * Checks a measured outage against a drill's limits. The total downtime must be shorter than
 * `spec.maxSeconds`. The longest interruption must be longer than `spec.minSeconds`, to prove that
 * the fault affected the service. If `spec.maxSeconds` is null, the drill expects no recovery, so
 * the check passes only if the service is still down.
 */
export function evaluateOutage(outage: Outage, spec: OutageSpec, client: string): Verdict {
  const { maxSeconds, minSeconds } = spec;
  const target = spec.ping ?? null;
  const expected = outageMessage('outage.expected', { client, target, maxSeconds });
  const measured = outageMessage('outage.measured', {
    client,
    seconds: outage.seconds,
    longestSeconds: outage.longestSeconds,
    lost: outage.lost,
    samples: outage.samples,
    samplesPerSecond: target === null ? 1 : 10,
  });
  if (maxSeconds === null) {
    if (outage.recovered)
      return { ...failed(outageMessage('outage.ended', { measured })), expected };
    return { ...passed(outageMessage('outage.ongoing', { measured })), expected };
  }
  if (!outage.recovered)
    return { ...failed(outageMessage('outage.ongoing', { measured })), expected };
  if (outage.seconds >= maxSeconds)
    return { ...failed(outageMessage('outage.too-long', { measured })), expected };
  if (minSeconds !== null && outage.longestSeconds <= minSeconds) {
    return { ...failed(outageMessage('outage.too-short', { measured })), expected };
  }
  return { ...passed(measured), expected };
}

const outageMessage = defineMessages({
  'outage.expected': ({
    client,
    target,
    maxSeconds,
  }: {
    client: string;
    target: string | null;
    maxSeconds: number | null;
  }) =>
    maxSeconds === null
      ? `${client} must be unable to reach ${target ?? 'the service'} while the fault is active`
      : `${client} must be able to reach ${target ?? 'the service'} again after less than ${maxSeconds} s of downtime`,
  'outage.measured': (outage: {
    client: string;
    seconds: number;
    longestSeconds: number;
    lost: number;
    samples: number;
    samplesPerSecond: number;
  }) =>
    `${outage.client} got no response for ${formatOutageDuration(outage)} (${outage.lost} of ${outage.samples} requests lost; the client sent up to ${outage.samplesPerSecond} per second).`,
  'outage.ended': ({ measured }: { measured: Message }, { format }) =>
    `${format(measured)} The client gets responses again, but the service should have stayed down while the fault was active.`,
  'outage.ongoing': ({ measured }: { measured: Message }, { format }) =>
    `${format(measured)} The service is down: the client still gets no response.`,
  'outage.too-long': ({ measured }: { measured: Message }, { format }) =>
    `${format(measured)} That outage is longer than the drill allows.`,
  'outage.too-short': ({ measured }: { measured: Message }, { format }) =>
    `${format(measured)} The fault should have interrupted the service, but the measured downtime is too short to count as an outage.`,
});
