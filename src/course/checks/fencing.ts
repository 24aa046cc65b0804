import * as z from 'zod';
import type { CibResource, Fencing } from '../../cluster/stacks/pacemaker/state.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { alwaysSaysYes, isFenceAgent, isSelfFencing, whyHollow } from '../agents/fencing.ts';
import { isFencingOn } from './cluster-options.ts';
import { notLookedAfter, notStarted, uncertain } from './health.ts';
import { metaOf } from './meta.ts';
import { notWatched } from './resource.ts';
import {
  ancestorsOf,
  type ClusterView,
  clusterView,
  failed,
  listed,
  misconfigured,
  nodeNames,
  passed,
  type Scene,
} from './select.ts';
import type { Verdict } from './verdict.ts';

export const fencingSchema = z.strictObject({
  /** true: and each node was fenced once, so that it is known to work. */
  proven: z.boolean(),
});

/**
 * Fencing that works: it is on, and for each node there is a device that really switches it, that another node may use, and that is
 * watched. `proven`: another node has fenced it, and where there is a power switch that can tell, it has seen that too.
 */
export function judgeFencing({ proven }: z.infer<typeof fencingSchema>, scene: Scene): Verdict {
  const expectation = `Every node can be fenced by another${proven ? ', and was' : ''}`;
  const view = clusterView(scene);
  if (typeof view === 'string') return failed(expectation, view);
  const { cib, status } = view;
  const all = cib.resources.filter(({ agent }) => isFenceAgent(agent));
  if (all.length === 0) return misconfigured(expectation, 'The cluster has no fence device.');
  const nodes = nodeNames(scene.machines);
  const devicesFor = (node: string): CibResource[] =>
    all.filter((device) => whyNot(device, node, scene, view) === null);
  const beyond = nodes.find((node) => devicesFor(node).length === 0);
  if (beyond !== undefined) {
    const reasons = all.map((device) => whyNot(device, beyond, scene, view) ?? '');
    // SBD may yet start, on a node that is booting.
    const refused = all.some(({ agent }) => isSelfFencing(agent)) ? failed : misconfigured;
    return refused(expectation, `Nothing can fence ${beyond}: ${listed(reasons)}.`);
  }
  const liar = all.find((device) => alwaysSaysYes(device.agent) && !isDisabled(device, view));
  if (liar !== undefined)
    return misconfigured(
      expectation,
      `${liar.id} (${liar.agent}) ${whyHollow(liar.agent)}, and the cluster may take its word in place of a real device's.`,
    );
  const devices = [...new Set(nodes.flatMap(devicesFor))];
  const ids = listed(devices.map(({ id }) => id));
  if (!isFencingOn(cib, status)) {
    return misconfigured(
      expectation,
      `${ids} could fence ${listed(nodes)}, but fencing is off: stonith-enabled (by its new name fencing-enabled) is false.`,
    );
  }
  for (const device of devices) {
    const unwatched = notWatched(device, { monitor: true }, view);
    if (unwatched !== null) return misconfigured(expectation, unwatched);
    const standing =
      notLookedAfter(device, view) ?? notStarted(device, view) ?? uncertain(device, view, scene);
    if (standing !== null) return failed(expectation, standing);
  }
  if (!proven) return passed(expectation, `Set up to fence ${listed(nodes)}, and started: ${ids}.`);
  if (status.fencings === null)
    return failed(expectation, `Pacemaker on ${view.from} did not tell what was fenced.`);
  const proofs: string[] = [];
  for (const node of nodes) {
    const switched = devicesFor(node).every(({ agent }) => isSelfFencing(agent))
      ? null
      : scene.state.switchings;
    const { by, why } = proofOf(node, status.fencings, switched);
    if (by === null) return failed(expectation, why);
    proofs.push(`${node} by ${by}`);
  }
  return passed(expectation, `Fenced with ${ids}: ${listed(proofs)}.`);
}

const isDisabled = (device: CibResource, { cib }: ClusterView): boolean =>
  metaOf(device, 'target-role', cib)?.toLowerCase() === 'stopped';

/** Parameters by which a device is asked for something else than Pacemaker means (pacemaker-fenced(7)). */
const actionParameters = ['pcmk_reboot_action', 'pcmk_off_action'];

/** Why a device cannot fence a node, to stand in a list of reasons; null when it can. */
function whyNot(
  device: CibResource,
  node: string,
  { machines, state }: Scene,
  view: ClusterView,
): string | null {
  const { cib, status } = view;
  const { id, agent, parameters } = device;
  const hollow = whyHollow(agent);
  if (hollow !== null) return `${id} (${agent}) ${hollow}`;
  if (isDisabled(device, view)) return `${id} is disabled (target-role=Stopped)`;
  const idle = actionParameters.find((name) =>
    /^(on|list|status|monitor|metadata|null)$/.test(parameters[name] ?? ''),
  );
  if (idle !== undefined) return `${id} turns nobody off, with ${idle}=${parameters[idle]}`;
  const target = state.machines[node];
  const sbd = target?.reachable ? target.units['sbd.service']?.active : undefined;
  if (isSelfFencing(agent) && sbd === 'inactive')
    return `${id} counts on SBD, which does not run on ${node}`;
  const known = nodesIn(device);
  if (known !== null && !known.includes(node.toLowerCase()))
    return known.length === 0
      ? `${id} names no node`
      : `${id} names ${listed(known)} alone (pcmk_host_map, pcmk_host_list)`;
  // Any negative score keeps a node from using a device (3.0.0: fenced_scheduler.c, register_if_fencing_device).
  const family = [device, ...ancestorsOf(cib, device)].map((one) => one.id);
  const bans = nodeNames(machines)
    .filter((other) => other !== node)
    .map((other) => status.bans.find((ban) => ban.node === other && family.includes(ban.resource)));
  if (bans.some((ban) => ban === undefined)) return null;
  const [ban] = bans;
  return `the constraint ${ban?.id} keeps ${id} from ${ban?.node}, and no node fences itself`;
}

/**
 * The nodes that a device's parameters name, in small letters; null when it serves any, or when Pacemaker asks the device itself
 * (3.0.0: fenced_commands.c, target_list_type and build_port_aliases).
 */
function nodesIn({ parameters }: CibResource): string[] | null {
  const { pcmk_host_list: list, pcmk_host_map: map, pcmk_host_check: check } = parameters;
  const usual = list === undefined && map === undefined ? 'dynamic-list' : 'static-list';
  if ((check ?? usual).toLowerCase() !== 'static-list') return null;
  const mapped = (map ?? '').split(/[\s;]+/).map((pair) => pair.replace(/[:=].*$/, ''));
  return [...(list ?? '').split(/[\s,;]+/), ...mapped]
    .filter((name) => name !== '')
    .map((name) => name.toLowerCase());
}

/** Who has fenced a node, as far as it can be believed; `why` says what there is in its place. */
function proofOf(
  node: string,
  fencings: readonly Fencing[],
  switchings: ClusterState['switchings'],
): { readonly by: string; readonly why: null } | { readonly by: null; readonly why: string } {
  const without = (why: string): { by: null; why: string } => ({ by: null, why });
  const own = fencings.filter(({ target, action }) => target === node && action !== 'on');
  const claimed = own.filter(
    ({ status, by }) => status === 'success' && by !== null && by !== node,
  );
  const byNodes = claimed.filter(({ by }) => by !== 'a human');
  const [last] = byNodes;
  if (last === undefined) {
    const attempt = own.find(({ status }) => status === 'failed');
    if (attempt !== undefined) {
      const reason = attempt.reason === '' ? '' : ` (${attempt.reason})`;
      return without(`The cluster has tried to fence ${node}, and failed${reason}.`);
    }
    return without(
      claimed.length > 0
        ? `Only a human has said that ${node} was off (stonith_admin --confirm), which proves nothing of the device.`
        : `${node} was never fenced, as far as the cluster remembers, so nobody knows whether it works.`,
    );
  }
  const seen = byNodes.find(({ at, by }) =>
    (switchings ?? []).some(
      (one) =>
        one.machine === node && one.by === by && one.did !== 'on' && isThen(Date.parse(one.at), at),
    ),
  );
  if (switchings != null && seen === undefined)
    return without(
      `Pacemaker says that ${last.by} has fenced ${node}, but the power switch did not turn ${node} off then. Either it was off already, or the device says yes and does nothing, or the clock of a node is wrong.`,
    );
  return { by: (seen ?? last).by ?? '', why: null };
}

/**
 * Whether the power switch did at that moment what a fencing has ended with: the switch is this computer's, whose clock may be minutes
 * from that of machines that were paused, and the agent ends after it. Both in milliseconds.
 */
const isThen = (switched: number, fenced: number | null): boolean =>
  fenced === null || Math.abs(fenced - switched) < 180_000;
