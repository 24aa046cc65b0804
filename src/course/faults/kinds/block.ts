import { buildFirewallScripts } from '../firewall.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

export const block = {
  name: 'block',
  description: 'Drops all packets on the cluster network, in both directions.',
  expectation:
    'The cluster reacts as if the cable were unplugged. The network interface stays up, so the node cannot tell why it lost contact.',
  durationSeconds: 120,
  ...defineGuestFault('block', buildFirewallScripts('in', 'out')),
  expectedOutcomes: ['failover', 'peer-fenced'],
} as const satisfies FaultKind;
