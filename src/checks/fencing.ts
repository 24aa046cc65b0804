import * as z from 'zod';
import type { CibResource, Fencing } from '../cluster/pacemaker-state.ts';
import type { ClusterState } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import {
  type FenceAgentDefect,
  findFenceAgentDefect,
  findHarmlessAction,
  isFenceAgent,
  isSelfFencing,
  isStorageFencing,
  parseHostMap,
  usesReservations,
} from './agents/fencing.ts';
import { definePacemakerCheck } from './check.ts';
import { isFencingEnabled } from './cluster-options.ts';
import { type ClusterView, getSelfAndAncestorIds } from './cluster-view.ts';
import { checkLocationIsCertain, checkManagedAndHealthy, checkStarted } from './health.ts';
import { type CheckContext, getNodeNames } from './machines.ts';
import { defineMessages, type Message, type Strings, withRelated } from './messages.ts';
import { getMetaAttribute } from './meta.ts';
import { checkMonitor } from './monitor.ts';
import {
  type CheckResult,
  failed,
  isCheckResult,
  misconfigured,
  passed,
  unknown,
} from './verdict.ts';

const schema = z.strictObject({
  /** Also require that each node has been fenced at least once, which proves that fencing works. */
  proven: z.boolean(),
});

/** Evidence that `node` was fenced, with the node that executed the fencing. */
type Proof = Strings<'node' | 'by'>;

const defectTemplates: Readonly<Record<FenceAgentDefect, (deviceName: string) => string>> = {
  'always-succeeds': (deviceName) =>
    `The fence device ${deviceName} reports success without powering anything off.`,
  'needs-target': (deviceName) =>
    `The fence device ${deviceName} relies on the node to shut itself down, which a hung or isolated node never does.`,
  manual: (deviceName) =>
    `The fence device ${deviceName} waits for an operator, so nothing fails over until someone responds.`,
  'heuristic-only': (deviceName) =>
    `The fence device ${deviceName} cannot power a node off. It only tests network connectivity before another device is used.`,
};

const message = defineMessages({
  'fencing.expected': ({ proven }: z.infer<typeof schema>) =>
    `Every node can be fenced by another node${proven ? ', and has been fenced at least once' : ''}`,
  'fencing.configured': ({ ids: deviceIds, nodes }: { ids: string[]; nodes: string[] }) =>
    `These fence devices are started and configured to fence ${formatList(nodes)}: ${formatList(deviceIds)}.`,
  'fencing.proven': ({ ids: deviceIds, proofs }: { ids: string[]; proofs: Proof[] }) =>
    `Fencing with ${formatList(deviceIds)} has been tested: ${formatList(proofs.map(({ node, by }) => `${node} was fenced by ${by}`))}.`,
  'fencing.no-device': () => 'The cluster has no fence device.',
  'fencing.node-not-covered': ({ node }: Strings<'node'>) => `No fence device can fence ${node}.`,
  'fencing.dummy-device': ({ id, agent }: Strings<'id' | 'agent'>) =>
    `The fence device ${id} (${agent}) reports success without powering anything off, and the cluster may use it instead of a real device.`,
  'fencing.disabled': ({ ids: deviceIds, nodes }: { ids: string[]; nodes: string[] }) =>
    `Fencing is disabled: stonith-enabled (fencing-enabled in newer versions) is false. The cluster therefore does not use ${formatList(deviceIds)} to fence ${formatList(nodes)}.`,
  'fencing.unreliable-agent': ({
    id,
    agent,
    defect,
  }: Strings<'id' | 'agent'> & { defect: FenceAgentDefect }) =>
    defectTemplates[defect](`${id} (${agent})`),
  'fencing.device-disabled': ({ id }: Strings<'id'>) =>
    `The fence device ${id} is disabled (target-role=Stopped).`,
  'fencing.harmless-action': ({ id, parameter, action }: Strings<'id' | 'parameter' | 'action'>) =>
    `The fence device ${id} does not power anything off, because it is configured with "${parameter}=${action}".`,
  'fencing.sbd-not-running': ({ id, node }: Strings<'id' | 'node'>) =>
    `The fence device ${id} relies on SBD, which is not running on ${node}.`,
  'fencing.not-a-target': ({ id, targets }: { id: string; targets: string[] }) =>
    `The fence device ${id} lists ${targets.length === 0 ? 'no node' : `only ${formatList(targets)}`} as a target in pcmk_host_map or pcmk_host_list.`,
  'fencing.device-banned': ({
    id,
    constraint,
    node,
    target,
  }: Strings<'id' | 'constraint' | 'node' | 'target'>) =>
    `The constraint ${constraint} bans the fence device ${id} from ${node}. No node is left that could use the device to fence ${target}, and ${target} cannot fence itself.`,
  'fencing.no-unfencing': ({ id }: Strings<'id'>) =>
    `The fence device ${id} uses SCSI reservations but lacks the meta attribute provides=unfencing, so Pacemaker does not register a node's key before it starts resources there.`,
  'fencing.shared-key': ({ id, key }: Strings<'id' | 'key'>) =>
    `The fence device ${id} has the reservation key ${key} for more than one node in pcmk_host_map. Each node needs a key of its own.`,
  'fencing.history-unavailable': ({ node }: Strings<'node'>) =>
    `Pacemaker on ${node} did not report its fencing history, so halab cannot tell whether fencing has been tested.`,
  'fencing.attempt-failed': ({ node, reason }: Strings<'node' | 'reason'>) =>
    `The cluster tried to fence ${node} and failed${reason === '' ? '' : ` (${reason})`}.`,
  'fencing.only-confirmed-manually': ({ node }: Strings<'node'>) =>
    `An operator confirmed that ${node} was off ("stonith_admin --confirm"), but the cluster never fenced it. A manual confirmation does not test the fence device.`,
  'fencing.never-fenced': ({ node }: Strings<'node'>) =>
    `${node} was never fenced according to the cluster's history, so its fencing is untested.`,
  'fencing.not-seen-by-device': ({ node, by: executingNode }: Proof) =>
    `Pacemaker reports that ${executingNode} fenced ${node}, but the fence device did not power ${node} off at that time. Either the node was already off, or the fence agent reports success without acting, or a node's clock is wrong.`,
});

/**
 * Checks that fencing is enabled and that every node can be fenced by another node, using a working
 * and monitored fence device. With `proven`, every node must also have been fenced by another node.
 * The log of the lab's fence device must confirm it, unless SBD or a SCSI reservation may have
 * done the fencing. Pacemaker's history does not name the device.
 */
export const fencingCheck = definePacemakerCheck(schema, {
  describe: (spec) => message('fencing.expected', spec),
  needsFencingHistory: true,
  evaluate({ proven }, view, context) {
    const { cib, status } = view;
    const allDevices = cib.resources.filter(({ agent }) => isFenceAgent(agent));
    if (allDevices.length === 0) return misconfigured(message('fencing.no-device'));
    const nodes = getNodeNames(context.machines);
    const getDevices = (node: string): CibResource[] =>
      allDevices.filter(
        (device) => findReasonDeviceCannotFence(device, node, context, view) === null,
      );
    const uncovered = nodes.find((node) => getDevices(node).length === 0);
    if (uncovered !== undefined) {
      const reasons = allDevices.map((device) =>
        findReasonDeviceCannotFence(device, uncovered, context, view),
      );
      // SBD may still start on a node that is booting, so that failure is not permanent.
      const report = allDevices.some(({ agent }) => isSelfFencing(agent)) ? failed : misconfigured;
      return withRelated(
        report(message('fencing.node-not-covered', { node: uncovered })),
        ...reasons,
      );
    }
    const dummy = allDevices.find(
      (device) =>
        findFenceAgentDefect(device.agent) === 'always-succeeds' && !isDeviceDisabled(device, view),
    );
    if (dummy !== undefined)
      return misconfigured(message('fencing.dummy-device', { id: dummy.id, agent: dummy.agent }));
    const devices = [...new Set(nodes.flatMap(getDevices))];
    const ids = devices.map(({ id }) => id);
    if (!isFencingEnabled(cib, status))
      return misconfigured(message('fencing.disabled', { ids, nodes }));
    for (const device of devices) {
      const problem =
        checkReservationDevice(device, view) ??
        checkMonitor(device, cib) ??
        checkManagedAndHealthy(device, view) ??
        checkStarted(device, view) ??
        checkLocationIsCertain(device, view, context);
      if (problem !== null) return problem;
    }
    if (!proven) return passed(message('fencing.configured', { ids, nodes }));
    if (status.fencings === null)
      return unknown(message('fencing.history-unavailable', { node: view.reportedBy }));
    const proofs: Proof[] = [];
    for (const node of nodes) {
      const agents = getDevices(node).map(({ agent }) => agent);
      const mayBeUnlogged = agents.every(isSelfFencing) || agents.some(isStorageFencing);
      const proof = findProofOfFencing(
        node,
        status.fencings,
        mayBeUnlogged ? undefined : context.state.fenceEvents,
      );
      if (isCheckResult(proof)) return proof;
      proofs.push(proof);
    }
    return passed(message('fencing.proven', { ids, proofs }));
  },
});

/** Checks what fence_scsi(8) and fence_mpath(8) need. Returns null for any other agent. */
function checkReservationDevice(device: CibResource, { cib }: ClusterView): CheckResult | null {
  const { id, agent, parameters } = device;
  if (!usesReservations(agent)) return null;
  if (getMetaAttribute(device, 'provides', cib)?.toLowerCase() !== 'unfencing')
    return misconfigured(message('fencing.no-unfencing', { id }));
  const keys = [...parseHostMap(parameters).values()];
  const key = keys.find((candidate, index) => keys.indexOf(candidate) !== index);
  return key === undefined ? null : misconfigured(message('fencing.shared-key', { id, key }));
}

const isDeviceDisabled = (device: CibResource, { cib }: ClusterView): boolean =>
  getMetaAttribute(device, 'target-role', cib)?.toLowerCase() === 'stopped';

/**
 * Returns the reason why the fence device cannot fence the given node, or null if it can. For
 * example, the device may be disabled or may not list the node as a target.
 */
function findReasonDeviceCannotFence(
  device: CibResource,
  node: string,
  { machines, state }: CheckContext,
  view: ClusterView,
): Message | null {
  const { id, agent, parameters } = device;
  const defect = findFenceAgentDefect(agent);
  if (defect !== null) return message('fencing.unreliable-agent', { id, agent, defect });
  if (isDeviceDisabled(device, view)) return message('fencing.device-disabled', { id });
  const harmless = findHarmlessAction(parameters);
  if (harmless !== undefined) return message('fencing.harmless-action', { id, ...harmless });
  const target = state.machines[node];
  const sbd = target?.reachable ? target.units['sbd.service']?.active : undefined;
  if (isSelfFencing(agent) && sbd === 'inactive')
    return message('fencing.sbd-not-running', { id, node });
  const targets = getStaticFenceTargets(device);
  if (targets !== null && !targets.includes(node.toLowerCase())) {
    return message('fencing.not-a-target', { id, targets });
  }
  // Any negative score keeps a node from using a device (3.0.0: fenced_scheduler.c,
  // register_if_fencing_device).
  const ids = getSelfAndAncestorIds(view.cib, device);
  const bans = getNodeNames(machines)
    .filter((other) => other !== node)
    .map((other) =>
      view.status.bans.find((ban) => ban.node === other && ids.includes(ban.resource)),
    );
  const [ban] = bans;
  if (ban === undefined || bans.includes(undefined)) return null;
  return message('fencing.device-banned', { id, constraint: ban.id, node: ban.node, target: node });
}

/**
 * Returns the lowercase node names from a fence device's pcmk_host_list and pcmk_host_map
 * parameters. These are the nodes that the device can fence. Returns null if the device has no
 * fixed list of nodes. Such a device either fences any node, or reports its targets when Pacemaker
 * asks (Pacemaker 3.0.0: fenced_commands.c, target_list_type and build_port_aliases).
 */
function getStaticFenceTargets({ parameters }: CibResource): string[] | null {
  const { pcmk_host_list: list, pcmk_host_map: map, pcmk_host_check: hostCheck } = parameters;
  const defaultHostCheck = list === undefined && map === undefined ? 'dynamic-list' : 'static-list';
  if ((hostCheck ?? defaultHostCheck).toLowerCase() !== 'static-list') return null;
  return [...(list ?? '').split(/[\s,;]+/), ...parseHostMap(parameters).keys()]
    .filter((name) => name !== '')
    .map((name) => name.toLowerCase());
}

/**
 * Searches Pacemaker's fencing history for evidence that the given node was fenced by another node.
 * Returns the names of both nodes, or a failure that explains why there is no evidence.
 * @param deviceLog The fence device's own log. If this log is passed, the fencing only counts if it
 * also appears in this log.
 */
function findProofOfFencing(
  node: string,
  history: readonly Fencing[],
  deviceLog: ClusterState['fenceEvents'],
): Proof | CheckResult {
  const attempts = history.filter(({ target, action }) => target === node && action !== 'on');
  const successes = attempts.filter(
    ({ status, by }) => status === 'success' && by !== null && by !== node,
  );
  // Pacemaker records a manual confirmation with "a human" as the executing node.
  const byNodes = successes.filter(({ by }) => by !== 'a human');
  const [latest] = byNodes;
  if (latest === undefined) {
    const failure = attempts.find(({ status }) => status === 'failed');
    if (failure !== undefined)
      return failed(message('fencing.attempt-failed', { node, reason: failure.reason }));
    return failed(
      message(successes.length > 0 ? 'fencing.only-confirmed-manually' : 'fencing.never-fenced', {
        node,
      }),
    );
  }
  const confirmed = byNodes.find(({ at, by }) =>
    (deviceLog ?? []).some(
      (event) =>
        event.machine === node &&
        event.by === by &&
        event.action !== 'on' &&
        isCloseInTime(Date.parse(event.at), at),
    ),
  );
  const proof = { node, by: (confirmed ?? latest).by ?? '' };
  if (deviceLog === undefined || confirmed !== undefined) return proof;
  return failed(message('fencing.not-seen-by-device', proof));
}

/**
 * The largest accepted gap between the fence device's log entry and Pacemaker's. The device uses
 * the host clock, which can be minutes away from that of a VM that was paused, and the fence agent
 * finishes some time after the device acts.
 */
const MAX_CLOCK_SKEW_MS = 180_000;

const isCloseInTime = (deviceTimeMs: number, pacemakerTimeMs: number | null): boolean =>
  pacemakerTimeMs === null || Math.abs(pacemakerTimeMs - deviceTimeMs) < MAX_CLOCK_SKEW_MS;
