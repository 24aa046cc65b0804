import { loadShellScript } from '../../../util/shell-script.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

const guestFault = defineGuestFault('block-replication', {
  buildInject: () => loadShellScript('trial/faults/scripts/block-replication.sh'),
  revert: 'nft destroy table ip halab_fault_replication',
});

export const blockReplication = {
  name: 'block-replication',
  description:
    "Drops a node's TCP traffic with the other nodes, which stops DRBD and PostgreSQL from replicating.",
  expectation:
    'The nodes still see each other, but the copy on a standby node falls behind. The cluster must not promote that copy.',
  durationSeconds: 120,
  ...guestFault,
  inject(fault) {
    const spared = fault.machines
      .filter(({ role }) => role !== 'node')
      .flatMap(({ links }) => links.flatMap(({ ip }) => (ip === null ? [] : `${ip},`)))
      .join(' ');
    return guestFault.inject({ ...fault, parameters: { spared } });
  },
  expectedOutcomes: [],
} as const satisfies FaultKind;
