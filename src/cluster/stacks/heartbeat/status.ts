import type { Heartbeat, ResourceGroup, ResourceScript } from '../../heartbeat-state.ts';

/** A node's name and its Heartbeat state. */
export interface NodeWithHeartbeat {
  readonly name: string;
  readonly heartbeat: Heartbeat | null;
}

/** Returns the names of the nodes that Heartbeat lists as active, including the local node. */
export const getActiveNodes = (heartbeat: Heartbeat | null): string[] =>
  (heartbeat?.status?.nodes ?? [])
    .filter(({ status }) => status === 'active')
    .map(({ name }) => name);

/**
 * Returns the nodes on which a Heartbeat resource group is active. During a split brain, the result
 * contains both nodes.
 */
export const findGroupHolders = <Node extends NodeWithHeartbeat>(
  { preferredNode }: ResourceGroup,
  nodes: readonly Node[],
): Node[] =>
  nodes.filter(({ name, heartbeat }) => {
    const held = heartbeat?.status?.holds;
    return held === 'all' || held === (name === preferredNode ? 'local' : 'foreign');
  });

/**
 * Detects a Heartbeat split brain, in which a resource group is active on both nodes at once.
 * Returns an empty array if there is no split brain. Otherwise it returns one message for each
 * preferred node (in haresources) that has an affected group.
 */
export function findGroupsHeldTwice(nodes: readonly NodeWithHeartbeat[]): string[] {
  const groups = nodes.flatMap(({ heartbeat }) => heartbeat?.haresources?.groups ?? []);
  const preferredNodes = groups
    .filter((group) => findGroupHolders(group, nodes).length > 1)
    .map(({ preferredNode }) => preferredNode);
  return [...new Set(preferredNodes)].map(
    (preferredNode) =>
      `Split brain: both nodes are running the same Heartbeat resources, which normally run only on ${preferredNode}.`,
  );
}

/** Returns the IP address of an IPaddr or IPaddr2 resource, or null for any other resource. */
export const getResourceAddress = ({
  script,
  args: [address = ''],
}: ResourceScript): string | null =>
  /^IPaddr2?$/.test(script) ? address.replace(/\/.*/, '') : null;

/** Returns the IP addresses of a Heartbeat resource group, without prefix lengths such as "/24". */
export const getGroupAddresses = ({ resources }: ResourceGroup): string[] =>
  resources.flatMap((resource) => getResourceAddress(resource) ?? []);

/**
 * Returns a sentence that explains why Heartbeat is busy on a node, or null if Heartbeat is idle or
 * stopped.
 */
export function getHeartbeatBusyReason(
  { name, heartbeat }: NodeWithHeartbeat,
  isStarted: boolean,
): string | null {
  if (!isStarted) return null;
  const status = heartbeat?.status ?? null;
  if (status === null)
    return `Heartbeat has started on ${name} and is waiting for the other node, for at most the "initdead" time set in ha.cf.`;
  return status.holds === 'transition'
    ? `Heartbeat on ${name} is still starting or stopping resources.`
    : null;
}
