import type { Agent } from './agent.ts';

/** See ocf_linbit_drbd(7). */
export const drbd: Agent = { name: 'ocf:linbit:drbd', getUnits: () => ['drbd.service'] };
