import { expect, it } from 'vitest';
import { pickClient } from '../../../src/app/drills/client.ts';
import type { FaultDrill } from '../../../src/course/model/lesson.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import type { FaultName } from '../../../src/trial/faults/kinds/index.ts';
import { gateways } from '../../course/topologies.ts';

const drill = (kind: FaultName, machine: string): FaultDrill => ({
  id: 'drill',
  title: 'A drill',
  fault: { kind, machine, parameters: {} },
  outage: { ping: '192.168.56.100', from: 'storage', maxSeconds: 60, minSeconds: 0 },
  timeoutSeconds: 1,
  holdSeconds: null,
  // biome-ignore lint/suspicious/noThenProperty: the name in the lesson's file
  then: [],
  after: [],
});

it.each([
  ['the machine that the drill names', 'power-off', 'node1', 'storage'],
  ['another machine if the named one is powered off', 'power-off', 'storage', 'node1'],
  ['the named machine even if a script fault runs there', 'script', 'storage', 'storage'],
] as const)('uses as the client %s', (_, kind, target, client) => {
  expect(pickClient(createStubLab('test'), drill(kind, target), target)).toBe(client);
});

it("replaces the client with a machine on the service's network", () => {
  const lab = createStubLab('test', { topology: gateways });
  expect(pickClient(lab, drill('unplug', 'storage'), 'storage')).toBe('gw1');
});
