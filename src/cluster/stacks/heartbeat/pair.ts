import type { Heartbeat, ResourceGroup, ResourceScript } from './state.ts';

/** A node, and what it says of Heartbeat. */
export interface HeartbeatOn {
  readonly name: string;
  readonly heartbeat: Heartbeat | null;
}

/** The nodes that this one takes for alive, itself among them. */
export const activeFor = (heartbeat: Heartbeat | null): string[] =>
  (heartbeat?.status?.nodes ?? [])
    .filter(({ status }) => status === 'active')
    .map(({ name }) => name);

/** The nodes that hold a group of resources: one, unless the two do not hear each other. */
export const holdersOf = <Node extends HeartbeatOn>(
  { home }: ResourceGroup,
  nodes: readonly Node[],
): Node[] =>
  nodes.filter(({ name, heartbeat }) => {
    const held = heartbeat?.status?.holds;
    return held === 'all' || held === (name === home ? 'local' : 'foreign');
  });

/** A sentence for each node whose lines of haresources are held by both. */
export function heldTwice(nodes: readonly HeartbeatOn[]): string[] {
  const groups = nodes.flatMap(({ heartbeat }) => heartbeat?.haresources?.groups ?? []);
  const homes = groups
    .filter((group) => holdersOf(group, nodes).length > 1)
    .map(({ home }) => home);
  return [...new Set(homes)].map((home) => `Both nodes hold what is at home on ${home}.`);
}

/** The address that a resource is; null: it is something else. */
export const addressIn = ({ script, args: [address = ''] }: ResourceScript): string | null =>
  /^IPaddr2?$/.test(script) ? address.replace(/\/.*/, '') : null;

/** The addresses that a group of resources brings up. */
export const addressesOf = ({ resources }: ResourceGroup): string[] =>
  resources.flatMap((resource) => addressIn(resource) ?? []);

/** Why Heartbeat on a node is still on the move, in a sentence; null when it is at rest. */
export function unrestOf({ name, heartbeat }: HeartbeatOn, isStarted: boolean): string | null {
  if (!isStarted) return null;
  const status = heartbeat?.status ?? null;
  if (status === null)
    return `On ${name} Heartbeat has started and listens for the other node, at most for its initdead.`;
  return status.holds === 'transition' ? `On ${name} Heartbeat is moving resources.` : null;
}
