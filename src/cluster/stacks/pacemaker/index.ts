import type { Stack } from '../stack.ts';
import { getPacemakerBusyReason } from './busy-reason.ts';

/** The stack of Pacemaker 2 or 3 on Corosync 3. */
export const pacemaker: Stack = {
  units: ['corosync.service', 'pacemaker.service'],
  collector: {
    scriptPath: 'cluster/stacks/pacemaker/scripts/collect.sh',
    functionName: 'collect_pacemaker',
  },
  getMembers: (node) =>
    (node.pacemaker?.nodes ?? []).filter(({ online }) => online).map(({ name }) => name),
  getBusyReason: getPacemakerBusyReason,
};
