import { buildFirewallScripts } from '../firewall.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';
import { linkParameters } from '../links.ts';

export const blockOut = {
  name: 'block-out',
  description: 'Drops outgoing packets on the lab network. Incoming packets still pass.',
  expectation:
    'The other nodes receive nothing from this node, although it still receives their packets. Corosync marks the link as down.',
  parameters: linkParameters,
  durationSeconds: 120,
  ...defineGuestFault('block-out', buildFirewallScripts('out')),
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
