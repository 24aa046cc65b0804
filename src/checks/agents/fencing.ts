import type { ResourceParameters } from './agent.ts';

/**
 * The reason why a fence agent cannot be relied on:
 * - `always-succeeds`: it reports success without acting, even when a working device exists too;
 * - `needs-target`: it needs the cooperation of the node that it is meant to fence;
 * - `manual`: it waits for an operator;
 * - `heuristic-only`: it only runs a test on behalf of another device.
 */
export type FenceAgentDefect = 'always-succeeds' | 'needs-target' | 'manual' | 'heuristic-only';

/** Unreliable fence agents, by name without the class. Most of them come from cluster-glue. */
const defects: readonly (readonly [RegExp, FenceAgentDefect])[] = [
  [/^(fence_dummy|null)$/, 'always-succeeds'],
  // Other agents with "ssh" in their names log in to a PDU or a BMC, and are reliable.
  [/^(external\/ssh|ssh|fence_ssh|suicide)$/, 'needs-target'],
  [/^(fence_ack_manual|meatware)$/, 'manual'],
  [/^fence_heuristics_ping$/, 'heuristic-only'],
];

/**
 * Returns true if a Pacemaker agent name, such as "stonith:fence_virt", has the class "stonith".
 */
export const isFenceAgent = (agent: string): boolean => agent.startsWith('stonith:');

/** Returns the reason why a fence agent is unreliable, or null if it has no known defect. */
export const findFenceAgentDefect = (agent: string): FenceAgentDefect | null =>
  defects.find(([pattern]) => pattern.test(agent.replace('stonith:', '')))?.[1] ?? null;

/**
 * Returns true for an SBD or watchdog fence agent. With these agents, a node is reset by its own
 * watchdog, and no external device cuts the power.
 */
export const isSelfFencing = (agent: string): boolean =>
  /^stonith:(fence_(sbd|watchdog)|external\/sbd)$/.test(agent);

/**
 * Returns true for an agent that removes a node's SCSI reservation key. The node keeps running, but
 * can no longer write to the shared disks.
 */
export const usesReservations = (agent: string): boolean =>
  /^stonith:fence_(scsi|mpath)$/.test(agent);

/** Returns true for an agent that fences a node by means of a shared disk. */
export const isStorageFencing = (agent: string): boolean =>
  usesReservations(agent) || (isSelfFencing(agent) && agent !== 'stonith:fence_watchdog');

/** Device parameters that replace the action that Pacemaker requests (pacemaker-fenced(7)). */
const actionParameters = ['pcmk_reboot_action', 'pcmk_off_action'];

/** Returns the device parameter that replaces fencing with an action that powers nothing off. */
export const findHarmlessAction = (parameters: ResourceParameters) =>
  actionParameters
    .map((parameter) => ({ parameter, action: parameters[parameter] ?? '' }))
    .find(({ action }) => /^(on|list|status|monitor|metadata|null)$/.test(action));

/**
 * Parses a fence device's pcmk_host_map, such as "node1:1;node2:2,3". Returns the plugs of each
 * node, still separated by commas, by lowercase node name.
 */
export const parseHostMap = ({ pcmk_host_map: map = '' }: ResourceParameters) =>
  new Map(
    [...map.matchAll(/([^\s;:=]+)[:=]([^\s;]*)/g)].map(([, node = '', plugs = '']) => [
      node.toLowerCase(),
      plugs,
    ]),
  );
