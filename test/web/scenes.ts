import { noActivity } from '../../src/app/live/activity.ts';
import type { ResourceView } from '../../src/app/live/cluster-view.ts';
import type { LabView } from '../../src/app/live/lab-view.ts';
import { topologyViews } from '../app/live/topology-views.ts';
import { ago, buildTestView, labWithFault, progressAt, samples } from '../app/live/view-builder.ts';
import { recordedState } from '../fixtures/load.ts';

// Lab views built from states recorded on real VMs. Each scene is a sequence of views for a page.

const answered = (seconds: number): string => '|'.repeat(seconds);
const lost = (seconds: number): string => '_'.repeat(seconds);
const progress = progressAt('virtual-ip', 'vip');
const node2Off = { node1: 'running', node2: 'off', storage: 'running' } as const;

const healthy = buildTestView(recordedState('vip-on-node2'), {
  progress,
  client: samples(answered(200)),
});

/** A drill powers off the active node. */
const failover: readonly LabView[] = [
  healthy,
  // The other node has not detected the failure yet.
  {
    ...healthy,
    machines: healthy.machines.map((machine) =>
      machine.name === 'node2' && machine.node !== null
        ? {
            ...machine,
            power: 'off',
            links: machine.links.map((link) => ({ ...link, state: null })),
            node: { ...machine.node, status: 'undetected', isDc: false, membership: null },
          }
        : machine,
    ),
    resources: healthy.resources.map((resource) => ({
      ...resource,
      locations: resource.locations.map((location) => ({ ...location, isConfirmed: false })),
    })),
    address: { ...healthy.address, holders: [] },
    client: { from: 'storage', results: [...answered(180), ...lost(9)].map(parseSample) },
    drill: { title: 'Cut the power to the active node', since: ago(10) },
  },
  buildTestView(recordedState('one-node-down'), {
    progress,
    lab: labWithFault('power-off', 'power-cut', 34),
    power: node2Off,
    client: samples(`${answered(150)}${lost(21)}${answered(13)}`),
    activity: {
      lastDrill: null,
      steps: {
        '1 drill': {
          ...{ title: 'Cutting the power to node2', text: 'until the client has an answer again' },
          ...{ since: ago(35), pid: 1 },
        },
      },
    },
  }),
  buildTestView(recordedState('vip-started'), {
    progress,
    client: samples(`${answered(50)}${lost(21)}${answered(60)}`),
    activity: {
      steps: {},
      lastDrill: {
        ...{ drill: 'power-cut', at: ago(60), outageSeconds: 22.6, failure: null },
        status: 'passed',
        breakdown: {
          detection: 11,
          fencing: null,
          stop: null,
          promotion: 2.1,
          start: 9.5,
          client: null,
        },
      },
    },
  }),
];

function parseSample(sign: string): 'answered' | 'lost' {
  return sign === '|' ? 'answered' : 'lost';
}

const promoted = buildTestView(recordedState('drbd-promotable'), {
  progress: progressAt('drbd', 'clone'),
  client: samples(answered(200)),
});

/** Returns a view with `count` resources on both nodes, two of them unhealthy. */
function createCrowdedView(count: number): LabView {
  const [template] = promoted.resources;
  if (template === undefined) throw new Error('no resource was recorded');
  const resources = Array.from(
    { length: count },
    (_, index): ResourceView => ({
      ...{ ...template, id: `web-${index + 1}`, failures: [] },
      locations:
        index === 6
          ? []
          : [{ node: index % 2 === 0 ? 'node1' : 'node2', role: 'Started', isConfirmed: true }],
      problem: index === 6 ? 'stopped' : index === 11 ? 'failed' : null,
    }),
  );
  return { ...promoted, resources };
}

export const scenes: Readonly<Record<string, readonly LabView[]>> = {
  bare: [buildTestView(recordedState('bare'))],
  healthy: [promoted],
  failover,
  apart: [
    buildTestView(recordedState('split-membership'), {
      progress,
      lab: labWithFault('unplug', null, 90),
      client: samples('||||__||||__||||||||_|||'),
    }),
  ],
  copying: [
    buildTestView(recordedState('drbd-copying'), {
      progress: progressAt('drbd', 'clone'),
      client: samples(`${answered(30)}${lost(14)}${answered(50)}`),
    }),
  ],
  dead: [
    buildTestView(
      {
        observedAt: 0,
        machines: Object.fromEntries(
          ['node1', 'node2', 'storage'].map((name) => [
            name,
            { name, reachable: false, reason: 'no route to host' },
          ]),
        ),
      },
      { progress, power: { node1: 'off', node2: 'off', storage: 'off' }, activity: noActivity },
    ),
  ],
  reset: [
    failover[1] ?? healthy,
    {
      ...buildTestView(recordedState('vip-started'), { progress, client: samples('||||||||   ') }),
      pausedReason:
        'halab is busy with the lab: resetting the lab to the start of "Virtual IP failover" (since 14:03:01).',
      machines: healthy.machines.map((machine) => ({
        ...machine,
        power: null,
        links: machine.links.map((link) => ({ ...link, state: null })),
      })),
    },
  ],
  crowded: [
    buildTestView(recordedState('fencing-race-without-1'), {
      progress: progressAt('fencing', 'race'),
      client: samples(answered(200)),
    }),
  ],
  'two hundred': [createCrowdedView(200)],
  classic: [
    buildTestView(recordedState('pair-with-address', 'heartbeat-3.0.6')),
    buildTestView(recordedState('node1-gone', 'heartbeat-3.0.6'), {
      power: { node1: 'off', node2: 'running', storage: 'running' },
    }),
  ],
  topologies: Object.values(topologyViews),
};
