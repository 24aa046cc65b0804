import type { Agent } from './agent.ts';

/** ocf_linbit_drbd(7) */
export const drbd: Agent = { name: 'ocf:linbit:drbd', units: () => ['drbd.service'] };
