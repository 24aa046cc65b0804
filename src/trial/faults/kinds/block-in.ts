import { buildFirewallScripts } from '../firewall.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';
import { linkParameters } from '../links.ts';

export const blockIn = {
  name: 'block-in',
  description: 'Drops incoming packets on the lab network. Outgoing packets still pass.',
  expectation:
    'The node receives no packets, although the other nodes still receive its packets. Corosync needs both directions, so it marks the link as down.',
  parameters: linkParameters,
  durationSeconds: 120,
  ...defineGuestFault('block-in', buildFirewallScripts('in')),
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
