import { expect, it } from 'vitest';
import { startMeasurement } from '../../../src/app/drills/client.ts';
import type { Session } from '../../../src/app/session/session.ts';
import type { FaultName } from '../../../src/course/faults/kinds/index.ts';
import type { Drill } from '../../../src/course/model/lesson.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import { gateways } from '../../course/topologies.ts';
import { machines } from '../../fixtures/load.ts';

/** A shell whose sampler log shows four ping replies. */
const shell: Shell = {
  runAsRoot: async (_machine, script) => ({
    ...{ reached: true, exitCode: 0, stderr: '', durationMs: 1, timedOut: false },
    stdout: script.includes("log_file='/run/halab-sampler")
      ? `${[1, 2, 3, 4].map((at) => `[${at}] 64 bytes from 192.168.56.100: icmp_seq=${at} ttl=64 time=0.5 ms\n`).join('')}now 4.1\n`
      : '',
  }),
};

const drill = (kind: FaultName, machine: string): Drill => ({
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
] as const)('uses as the client %s', async (_, kind, target, client) => {
  const session = { lab: { machines, state: { name: 'test' } }, shell } as unknown as Session;
  const measurement = await startMeasurement(session, drill(kind, target), target, () => {});
  expect(measurement?.client).toBe(client);
});

it("replaces the client with a machine on the service's network", async () => {
  const session = { lab: createStubLab('test', { topology: gateways }), shell } as Session;
  const measurement = await startMeasurement(
    session,
    drill('unplug', 'storage'),
    'storage',
    () => {},
  );
  expect(measurement?.client).toBe('gw1');
});
