import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';
import { linkParameters } from '../links.ts';
import { buildNetemScripts } from '../netem.ts';

export const delay = {
  name: 'delay',
  description: 'Delays outgoing packets on the lab network by 200 to 400 ms.',
  expectation:
    "The cluster tolerates the delay, because Corosync's token timeout is longer than the delay. DRBD writes become slow.",
  parameters: linkParameters,
  occupies: 'root-qdisc',
  durationSeconds: 300,
  ...defineGuestFault('delay', buildNetemScripts('delay 300ms 100ms')),
  expectedOutcomes: ['unaffected'],
} as const satisfies FaultKind;
