import { definePeerFault } from '../firewall.ts';
import type { FaultKind } from '../kind.ts';

export const blockReplication = {
  name: 'block-replication',
  description:
    "Drops a node's TCP traffic with the other nodes, which stops DRBD and PostgreSQL from replicating.",
  expectation:
    'Corosync, Heartbeat and VRRP do not use TCP, so they keep their members. The copy on a standby node falls behind, and the cluster must not promote it.',
  durationSeconds: 120,
  ...definePeerFault('block-replication', 'meta l4proto tcp'),
  expectedOutcomes: [],
} as const satisfies FaultKind;
