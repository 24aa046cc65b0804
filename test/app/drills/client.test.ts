import { expect, it } from 'vitest';
import { startMeasuring } from '../../../src/app/drills/client.ts';
import type { Session } from '../../../src/app/session/session.ts';
import type { FaultName } from '../../../src/course/faults/kinds/index.ts';
import type { Drill } from '../../../src/course/lesson.ts';
import type { Shell } from '../../../src/lab/machine.ts';
import { machines } from '../../fixtures/load.ts';

/** Machines on which a ping is answered. */
const shell: Shell = {
  runAsRoot: async (_machine, script) => ({
    ...{ reached: true, exitCode: 0, stderr: '', milliseconds: 1, timedOut: false },
    stdout: script.includes('cat /run/halab-probe')
      ? `${[1, 2, 3, 4].map((at) => `[${at}] 64 bytes from 192.168.56.100: icmp_seq=${at} ttl=64 time=0.5 ms\n`).join('')}now 4.1\n`
      : '',
  }),
};

const drill = (kind: FaultName, machine: string): Drill => ({
  id: 'drill',
  title: 'A drill',
  fault: { kind, machine, parameters: {} },
  outage: { ping: '192.168.56.100', from: 'storage', below: 60, above: 0 },
  within: 1,
  hold: null,
  // biome-ignore lint/suspicious/noThenProperty: the name in the lesson's file
  then: [],
  after: [],
});

it.each([
  ['the machine that the drill names', 'power-off', 'node1', 'storage'],
  ['another, when that one loses its power', 'power-off', 'storage', 'node1'],
  ['the one that it names, though a script runs there', 'script', 'storage', 'storage'],
] as const)('the client is %s', async (_, kind, victim, client) => {
  const session = { lab: { machines }, shell } as unknown as Session;
  const measured = await startMeasuring(session, drill(kind, victim), victim, () => {});
  expect(measured?.client).toBe(client);
});
