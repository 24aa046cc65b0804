import { expect, it } from 'vitest';
import { type HostFacts, markDownMachines } from '../../src/trial/down-machines.ts';

const observedAt = 100_000_000;
const node1 = { name: 'node1', reachable: false, reason: 'no response' } as const;
const fenced = (secondsAgo: number): Partial<HostFacts> => ({
  fenceEvents: [
    {
      at: new Date(observedAt - secondsAgo * 1000).toISOString(),
      by: 'node2',
      machine: 'node1',
      action: 'reboot',
    },
  ],
});
const responded = (secondsAgo: number) => ({
  respondedAt: new Map([['node1', observedAt - secondsAgo * 1000]]),
});

it.each<[string, string | undefined, Partial<HostFacts>]>([
  ['is running', undefined, {}],
  ['is off', 'off', { power: { node1: 'off' } }],
  ['was paused by the host', undefined, { power: { node1: 'paused' } }],
  [
    'was paused by a fault',
    'paused',
    { power: { node1: 'paused' }, activeFaults: [{ kind: 'hang', machine: 'node1' }] },
  ],
  ['has just been fenced', 'rebooting', { ...fenced(20), ...responded(30) }],
  ['has responded since it was fenced', undefined, { ...fenced(20), ...responded(10) }],
  ['was fenced before the first poll', undefined, fenced(20)],
  ['was fenced long ago', undefined, { ...fenced(9000), ...responded(9010) }],
])('marks an unreachable VM that %s as %s', (_, down, facts) => {
  const { machines } = markDownMachines(
    { observedAt, machines: { node1 } },
    { power: { node1: 'running' }, activeFaults: [], ...facts },
  );
  expect(machines.node1).toEqual({ ...node1, down });
});
