import { buildFirewallScripts } from '../firewall.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';
import { linkParameters } from '../links.ts';

export const block = {
  name: 'block',
  description: 'Drops all packets on the lab network, in both directions.',
  expectation:
    'The cluster reacts as if the cable were unplugged. The network interface stays up, so the node cannot tell why it lost contact.',
  parameters: linkParameters,
  durationSeconds: 120,
  ...defineGuestFault('block', buildFirewallScripts('in', 'out')),
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
