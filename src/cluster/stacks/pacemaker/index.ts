import type { Stack } from '../stack.ts';
import { auditPacemaker } from './audit.ts';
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
  audit: auditPacemaker,
  logPatterns: {
    // A node that shuts down cleanly sends a leave message, and a lost node does not. The monitor
    // result of a healthy promoted instance is "Promoted".
    detection:
      /Failed to receive the leave message|Result of (\d+\S* )?monitor operation for .*: (?!OK|Promoted)/i,
    fencing: /Operation '(reboot|off)' targeting .*: (OK|complete)/i,
    promotion: /Result of promote operation for .*: OK/i,
  },
  logKeywords: ['leave message', 'Result of', 'targeting'],
};
