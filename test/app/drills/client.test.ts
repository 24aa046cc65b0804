import { beforeEach, describe, expect, it, vi } from 'vitest';
import { readExplanation, startMeasurement } from '../../../src/app/drills/client.ts';
import type { Session } from '../../../src/app/session/session.ts';
import type { FaultDrill } from '../../../src/course/model/lesson.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import type { FaultName } from '../../../src/trial/faults/kinds/index.ts';
import { gateways } from '../../course/topologies.ts';
import { answerLogRead, formatSample } from '../../fixtures/client-log.ts';
import { machines } from '../../fixtures/load.ts';

/** A shell whose sampler log shows four ping replies. */
const shell: Shell = {
  runAsRoot: async (_machine, script) => ({
    ...{ reached: true, exitCode: 0, stderr: '', durationMs: 1, timedOut: false },
    stdout:
      answerLogRead(script, [1, 2, 3, 4].map((at) => formatSample(at, true, 0.1)).join(''), 4) ??
      '',
  }),
};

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

describe('readExplanation', () => {
  const log =
    '111.0 node2 corosync[222]:   [TOTEM ] Failed to receive the leave message. failed: 1\nnow 135\n';
  const logShell: Shell = {
    runAsRoot: async (machine, script) => ({
      ...(await shell.runAsRoot(machine, script)),
      stdout: machine === 'node2' ? log : '',
    }),
  };
  const session = { lab: createStubLab('test'), shell: logShell } as Session;
  /** An outage from 100 s to 130 s on the node's clock. */
  const outage = {
    seconds: 30,
    longestSeconds: 30,
    longestFrom: 1_700_000_000 - 35,
    recovered: true,
    lost: 300,
    samples: 400,
    intervals: [],
  };
  beforeEach(() => {
    vi.setSystemTime(1_700_000_000_000);
    return () => vi.useRealTimers();
  });

  it("divides an outage into phases at the events in the nodes' logs", async () => {
    expect(await readExplanation(session, outage)).toMatchObject({
      parts: { detection: 11, start: null, client: 19 },
    });
  });

  it.each([
    ['is still down', { recovered: false }],
    ['was never down', { longestSeconds: 0 }],
  ])('reports no phases if the service %s', async (_, change) => {
    expect(await readExplanation(session, { ...outage, ...change })).toBeNull();
  });
});
