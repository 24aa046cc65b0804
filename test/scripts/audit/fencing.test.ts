import { expect, it } from 'vitest';
import { findUnexplainedFencing } from '../../../scripts/audit/fencing.ts';
import type { FenceEvent } from '../../../src/lab/engine/engine.ts';

const fenceEvent = (
  machine: string,
  second: number,
  action: FenceEvent['action'] = 'reboot',
): FenceEvent => ({
  machine,
  action,
  by: machine === 'node1' ? 'node2' : 'node1',
  at: new Date(second * 1000).toISOString(),
});
const cause = { nodes: ['node2'], from: 10_000, until: 40_000 };

it('accepts fencing of the faulty node, and powering on any node', () => {
  expect(
    findUnexplainedFencing([fenceEvent('node2', 20), fenceEvent('node1', 50, 'on')], cause),
  ).toEqual([]);
});

it.each([
  [
    'of another node',
    [fenceEvent('node1', 20)],
    'node2 turned node1 off and on at 1970-01-01T00:00:20',
  ],
  [
    'before the fault',
    [fenceEvent('node2', 5)],
    'node1 turned node2 off and on at 1970-01-01T00:00:05',
  ],
  [
    'after the fault',
    [fenceEvent('node2', 41, 'off')],
    'node1 turned node2 off at 1970-01-01T00:00:41',
  ],
  [
    'for a second time',
    [fenceEvent('node2', 20), fenceEvent('node2', 30)],
    'node1 turned node2 off and on at 1970-01-01T00:00:30',
  ],
])('reports a fencing %s', (_, events, description) => {
  expect(findUnexplainedFencing(events, cause)).toEqual([
    `Unexpected fencing: ${description}.000Z.`,
  ]);
});
