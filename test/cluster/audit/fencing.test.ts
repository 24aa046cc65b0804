import { expect, it } from 'vitest';
import { unexplainedFencing } from '../../../src/cluster/audit/fencing.ts';
import type { Switching } from '../../../src/lab/providers/provider.ts';

const shot = (machine: string, second: number, did: Switching['did'] = 'reboot'): Switching => ({
  machine,
  did,
  by: machine === 'node1' ? 'node2' : 'node1',
  at: new Date(second * 1000).toISOString(),
});
const cause = { nodes: ['node2'], from: 10_000, until: 40_000 };

it('a node that was harmed may be fenced, and any may be turned on', () => {
  expect(unexplainedFencing([shot('node2', 20), shot('node1', 50, 'on')], cause)).toEqual([]);
});

it.each([
  ['another node', [shot('node1', 20)], 'node2 turned node1 off and on at 1970-01-01T00:00:20'],
  ['before the harm', [shot('node2', 5)], 'node1 turned node2 off and on at 1970-01-01T00:00:05'],
  ['after it', [shot('node2', 41, 'off')], 'node1 turned node2 off at 1970-01-01T00:00:41'],
  [
    'a second time',
    [shot('node2', 20), shot('node2', 30)],
    'node1 turned node2 off and on at 1970-01-01T00:00:30',
  ],
])('nothing explains a fencing: %s', (_, switchings, what) => {
  expect(unexplainedFencing(switchings, cause)).toEqual([`Nothing explains why ${what}.000Z.`]);
});
