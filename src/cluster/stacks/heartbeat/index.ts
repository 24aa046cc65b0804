import type { Stack } from '../stack.ts';
import { activeFor, heldTwice, unrestOf } from './pair.ts';
import { heartbeatProbe } from './probe.ts';

const unit = 'heartbeat.service';

/** Heartbeat 3 with haresources. */
export const heartbeat: Stack = {
  units: [unit],
  probe: heartbeatProbe,
  members: (node) => activeFor(node.heartbeat),
  unrest: (node) => unrestOf(node, node.units[unit]?.active === 'active'),
  audit: heldTwice,
  log: { detection: /node \S+: is dead/i },
  logWords: ['is dead'],
};
