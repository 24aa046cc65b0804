import type { ResourceNow } from '../../src/app/live/cluster.ts';
import type { LabNow } from '../../src/app/live/now.ts';
import { noWork } from '../../src/app/live/work.ts';
import { ago, pictureOf, progressAt, samples, standing } from '../app/live/scene.ts';
import { recordedState } from '../fixtures/load.ts';

// What a lab may be like, made of states that were recorded on real machines: each scene is what a page is told, in turn.

const answered = (seconds: number): string => '|'.repeat(seconds);
const lost = (seconds: number): string => '_'.repeat(seconds);
const progress = progressAt('virtual-ip', 'vip');
const node2Off = { node1: 'running', node2: 'off', storage: 'running' } as const;

const healthy = pictureOf(recordedState('vip-on-node2'), {
  progress,
  client: samples(answered(200)),
});

/** The power of the active node is cut in a drill. */
const failover: readonly LabNow[] = [
  healthy,
  // The others do not know yet.
  {
    ...healthy,
    machines: healthy.machines.map((machine) =>
      machine.name === 'node2' && machine.node !== null
        ? {
            ...machine,
            power: 'off',
            cable: null,
            node: { ...machine.node, standing: 'unnoticed', isDc: false, ring: null },
          }
        : machine,
    ),
    resources: healthy.resources.map((resource) => ({
      ...resource,
      on: resource.on.map((place) => ({ ...place, sure: false })),
    })),
    address: { ...healthy.address, on: [] },
    client: { from: 'storage', marks: [...answered(180), ...lost(9)].map(markOf) },
    drill: { title: 'Pull the plug on the active node', since: ago(10) },
  },
  pictureOf(recordedState('one-node-down'), {
    progress,
    lab: standing('power-off', 'power-cut', 34),
    power: node2Off,
    client: samples(`${answered(150)}${lost(21)}${answered(13)}`),
    work: {
      lastDrill: null,
      steps: {
        '1 drill': {
          ...{ title: 'Cutting the power of node2', text: 'until the client has an answer again' },
          ...{ since: ago(35), process: 1 },
        },
      },
    },
  }),
  pictureOf(recordedState('vip-started'), {
    progress,
    client: samples(`${answered(50)}${lost(21)}${answered(60)}`),
    work: {
      steps: {},
      lastDrill: {
        ...{ drill: 'power-cut', at: ago(60), seconds: 22.6, failure: null },
        parts: { detection: 11, fencing: null, promotion: 2.1, start: 9.5 },
      },
    },
  }),
];

function markOf(sign: string): 'answered' | 'lost' {
  return sign === '|' ? 'answered' : 'lost';
}

const promoted = pictureOf(recordedState('drbd-promotable'), {
  progress: progressAt('drbd', 'clone'),
  client: samples(answered(200)),
});

/** So many resources, on both nodes; a few of them with trouble. */
function crowd(count: number): LabNow {
  const [one] = promoted.resources;
  if (one === undefined) throw new Error('no resource was recorded');
  const resources = Array.from(
    { length: count },
    (_, index): ResourceNow => ({
      ...{ ...one, id: `web-${index + 1}`, failures: [] },
      on:
        index === 6
          ? []
          : [{ node: index % 2 === 0 ? 'node1' : 'node2', role: 'Started', sure: true }],
      trouble: index === 6 ? 'stopped' : index === 11 ? 'failed' : null,
    }),
  );
  return { ...promoted, resources };
}

export const scenes: Readonly<Record<string, readonly LabNow[]>> = {
  bare: [pictureOf(recordedState('bare'))],
  healthy: [promoted],
  failover,
  apart: [
    pictureOf(recordedState('split-membership'), {
      progress,
      lab: standing('unplug', null, 90),
      client: samples('||||__||||__||||||||_|||'),
    }),
  ],
  copying: [
    pictureOf(recordedState('drbd-copying'), {
      progress: progressAt('drbd', 'clone'),
      client: samples(`${answered(30)}${lost(14)}${answered(50)}`),
    }),
  ],
  dead: [
    pictureOf(
      {
        observedAt: 0,
        machines: Object.fromEntries(
          ['node1', 'node2', 'storage'].map((name) => [
            name,
            { name, reachable: false, reason: 'no route to host' },
          ]),
        ),
      },
      { progress, power: { node1: 'off', node2: 'off', storage: 'off' }, work: noWork },
    ),
  ],
  reset: [
    failover[1] ?? healthy,
    {
      ...pictureOf(recordedState('vip-started'), { progress, client: samples('||||||||   ') }),
      blind:
        'halab is at work: bringing the machines to the start of "A virtual address that moves by itself" (since 14:03:01).',
      machines: healthy.machines.map((machine) => ({ ...machine, power: null, cable: null })),
    },
  ],
  crowded: [
    pictureOf(recordedState('fencing-race-without-1'), {
      progress: progressAt('fencing', 'race'),
      client: samples(answered(200)),
    }),
  ],
  'two hundred': [crowd(200)],
  classic: [
    pictureOf(recordedState('pair-with-address', 'heartbeat-3.0.6')),
    pictureOf(recordedState('node1-gone', 'heartbeat-3.0.6'), {
      power: { node1: 'off', node2: 'running', storage: 'running' },
    }),
  ],
};
