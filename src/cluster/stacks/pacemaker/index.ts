import type { Stack } from '../stack.ts';
import { audit } from './audit.ts';
import { pacemakerProbe } from './probe.ts';
import { unrestOf } from './settling.ts';

/** Pacemaker 2 and 3 on Corosync 3. */
export const pacemaker: Stack = {
  units: ['corosync.service', 'pacemaker.service'],
  probe: pacemakerProbe,
  members: (node) =>
    (node.pacemaker?.nodes ?? []).filter(({ online }) => online).map(({ name }) => name),
  unrest: unrestOf,
  audit,
  log: {
    // A node that leaves in order says so in a message; a lost one does not. A promoted clone that is well is found "Promoted".
    detection:
      /Failed to receive the leave message|Result of (\d+\S* )?monitor operation for .*: (?!OK|Promoted)/i,
    fencing: /Operation '(reboot|off)' targeting .*: (OK|complete)/i,
    promotion: /Result of promote operation for .*: OK/i,
  },
  logWords: ['leave message', 'Result of', 'targeting'],
};
