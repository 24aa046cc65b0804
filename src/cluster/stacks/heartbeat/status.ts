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
