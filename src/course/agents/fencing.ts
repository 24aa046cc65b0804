const yesSayers = /^(fence_dummy|null)$/;

/** Fence agents that fence nobody, or not when it counts, and what is wrong with them, to go on after the name. Most are cluster-glue's. */
const hollow: readonly (readonly [RegExp, string])[] = [
  [yesSayers, 'says yes and switches nothing'],
  // Others with ssh in their names log in to a power strip or a management card, and are sound.
  [
    /^(external\/ssh|ssh|fence_ssh|suicide)$/,
    'has the node itself go down, which one that hangs or is cut off never does',
  ],
  [/^(fence_ack_manual|meatware)$/, 'waits for a human: until somebody comes, nothing moves'],
  [/^fence_heuristics_ping$/, 'only looks who can be reached, for another device to go by'],
];

/** Whether a resource's agent, such as "stonith:fence_virt", is for a fence device. */
export const isFenceAgent = (agent: string): boolean => agent.startsWith('stonith:');

/** What is wrong with a fence agent; null when nothing is known to be. */
export const whyHollow = (agent: string): string | null =>
  hollow.find(([pattern]) => pattern.test(agent.replace('stonith:', '')))?.[1] ?? null;

/** Whether a fence agent reports success whatever happens, so that it spoils the sound ones beside it. */
export const alwaysSaysYes = (agent: string): boolean =>
  yesSayers.test(agent.replace('stonith:', ''));

/** Agents by which a node resets itself through its watchdog, so that no power switch has a part in it. */
export const isSelfFencing = (agent: string): boolean =>
  /^stonith:(fence_(sbd|watchdog)|external\/sbd)$/.test(agent);
