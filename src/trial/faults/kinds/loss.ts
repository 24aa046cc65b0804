import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';
import { linkParameters } from '../links.ts';
import { buildNetemScripts } from '../netem.ts';

export const loss = {
  name: 'loss',
  description: 'Drops 30% of the outgoing packets on the lab network.',
  expectation:
    'Corosync resends the lost packets; look for "Retransmit List" in its log. The node may repeatedly leave and rejoin the cluster.',
  parameters: linkParameters,
  occupies: 'root-qdisc',
  durationSeconds: 300,
  ...defineGuestFault('loss', buildNetemScripts('loss 30%')),
  expectedOutcomes: [],
} as const satisfies FaultKind;
