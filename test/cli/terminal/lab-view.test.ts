import stringWidth from 'fast-string-width';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Activity } from '../../../src/app/live/activity.ts';
import type { LabView } from '../../../src/app/live/lab-view.ts';
import { renderLabView } from '../../../src/cli/terminal/lab-view.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';
import { markDrillPassed } from '../../../src/course/progress/progress.ts';
import { topologyViews } from '../../app/live/topology-views.ts';
import {
  ago,
  buildTestView,
  heartbeatCourse,
  labWithFault,
  progressAt,
  samples,
} from '../../app/live/view-builder.ts';
import { recordedNames, recordedState } from '../../fixtures/load.ts';
import { loadRefusedState } from '../../fixtures/refusals.ts';

const afterDrill: Activity = {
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
};

const views: Readonly<Record<string, LabView>> = {
  ...topologyViews,
  bare: buildTestView(recordedState('bare')),
  healthy: buildTestView(recordedState('drbd-promotable'), {
    progress: progressAt('drbd', 'clone'),
    client: samples('|'.repeat(200)),
  }),
  copying: buildTestView(recordedState('drbd-copying'), {
    progress: progressAt('drbd', 'clone'),
    client: samples(`${'|'.repeat(30)}${'_'.repeat(14)}${'|'.repeat(50)}`),
  }),
  'node-down': buildTestView(recordedState('one-node-down'), {
    progress: progressAt('virtual-ip', 'vip'),
    lab: labWithFault('power-off', 'power-cut', 34),
    power: { node1: 'running', node2: 'off', storage: 'running' },
    client: samples(`${'|'.repeat(50)}${'_'.repeat(21)}|||||||||||||`),
    activity: {
      lastDrill: null,
      steps: {
        '1 drill': {
          ...{
            title: 'Powering off node2',
            text: 'waiting for the client to get a response',
          },
          ...{ since: ago(35), pid: 1 },
        },
      },
    },
  }),
  'after-a-drill': buildTestView(recordedState('vip-on-node2'), {
    progress: progressAt('virtual-ip', 'vip'),
    client: samples(`${'|'.repeat(50)}${'_'.repeat(21)}${'|'.repeat(80)}`),
    activity: afterDrill,
  }),
  split: buildTestView(recordedState('split-membership'), {
    progress: progressAt('virtual-ip', 'vip'),
    lab: labWithFault('unplug', null, 90),
    client: samples('||||__||||__||||||||_|||'),
  }),
  reset: buildTestView(recordedState('vip-started'), {
    progress: progressAt('virtual-ip', 'vip'),
    pausedReason:
      'halab is busy with the lab: resetting the machines to the start of "Virtual IP failover" (since 14:03:01).',
    client: samples('||||||||   '),
  }),
  crowded: buildTestView(recordedState('fencing-race-without-1'), {
    progress: markDrillPassed(
      progressAt('fencing', 'race'),
      'fencing',
      'shoot-out',
      null,
      new Date(),
    ),
    client: samples('|'.repeat(200)),
  }),
  'crowded-after-a-drill': buildTestView(
    loadRefusedState('pacemaker', 'quorum', 'The heuristics'),
    {
      progress: progressAt('quorum', 'half'),
      client: samples(`${'|'.repeat(50)}${'_'.repeat(21)}${'|'.repeat(20)}`),
      activity: afterDrill,
    },
  ),
};

// The view shows the local time of day.
beforeAll(() => {
  vi.stubEnv('TZ', 'UTC');
});
afterAll(() => {
  vi.unstubAllEnvs();
});

describe.each(Object.keys(views))('the lab view "%s"', (name) => {
  it.each([
    [80, 22],
    [120, 38],
  ])('fits %i columns and %i rows', async (columns, rows) => {
    const view = views[name] as LabView;
    const lines = renderLabView(view, createStyle({ width: columns - 1 }), rows);
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(
      `golden/watch/${name}-${columns}.txt`,
    );
    expect(lines.length).toBeLessThanOrEqual(rows);
    expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThan(columns);
  });
});

it.each([
  ['pacemaker-3.0.0', 'states'],
  ['heartbeat-3.0.6', 'states-heartbeat'],
])('renders each recorded state of %s', async (versions, file) => {
  const names = new Map<string, string[]>();
  for (const name of recordedNames(versions).filter((name) => !/-without-\d+$/.test(name))) {
    const view = buildTestView(recordedState(name, versions));
    const lines = renderLabView(view, createStyle({ width: 79 }), 99);
    const cluster = lines
      .slice(1, lines.indexOf('Lesson: Host names and virtual IP addresses'))
      .join('\n');
    names.set(cluster, [...(names.get(cluster) ?? []), name]);
  }
  const screens = [...names].map(
    ([cluster, same]) => `== ${same.join(', ')}\n${cluster.replace(/^\n/, '')}`,
  );
  await expect(screens.join('\n')).toMatchFileSnapshot(`golden/watch/${file}.txt`);
});

it("shows the course's stack as unconfigured on bare nodes, and no stack before the first poll", () => {
  const renderRows = (view: LabView): string =>
    renderLabView(view, createStyle({ width: 79 }), 99)
      .slice(3, 6)
      .join('\n');
  const bare = recordedState('bare');
  expect(renderRows(buildTestView(bare))).toMatch(
    /^Machine.*\nPacemaker +· not configured +· not configured\n$/,
  );
  expect(renderRows(buildTestView(bare, { course: heartbeatCourse }))).toMatch(
    /^Machine.*\nHeartbeat +· not configured +· not configured\nResources +○ holds none +○ holds none$/,
  );
  const unpolled = buildTestView(bare, { poll: null });
  expect(renderRows(unpolled)).toMatch(/^Machine.*\n\nLesson/);
});

it('keeps the client and the task visible with any number of resources', () => {
  const view = views.healthy as LabView;
  const [first] = view.resources;
  const resources = Array.from({ length: 200 }, (_, index) => ({ ...first, id: `ip${index}` }));
  const lines = renderLabView({ ...view, resources } as LabView, createStyle({ width: 79 }), 22);
  expect(lines).toHaveLength(22);
  expect(lines.join('\n')).toMatch(
    /ip0.*more lines \(enlarge the terminal to see them\).*is reachable\nTask \d/s,
  );
});

it('puts the notice about hidden lines last if checks are cut', () => {
  const lines = renderLabView(
    views['crowded-after-a-drill'] as LabView,
    createStyle({ width: 79 }),
    14,
  );
  expect(lines).toHaveLength(14);
  expect(lines.at(-1)).toMatch(/more lines \(enlarge the terminal to see them\)/);
});

it('fits every line into the width when commands include --lab', () => {
  for (const view of Object.values(views))
    for (const rows of [14, 22, 60])
      for (const line of renderLabView(
        { ...view, lab: 'a-lab-with-a-long-name' },
        createStyle({ width: 79 }),
        rows,
      ))
        expect(stringWidth(line), line).toBeLessThan(80);
});

it('includes the lab name in the commands that it suggests', () => {
  const render = (view: LabView): string =>
    renderLabView(view, createStyle({ width: 200 }), 99).join('\n');
  expect(render({ ...(views.split as LabView), lab: 'b' })).toContain('halab --lab b fault --undo');
  expect(render({ ...(views['after-a-drill'] as LabView), lab: 'b' })).toContain(
    'halab --lab b check',
  );
  const off = buildTestView(recordedState('bare'), {
    poll: { state: recordedState('bare'), task: null, isLabDaemonDown: true },
    disconnectReasons: {},
    power: { node1: 'off', node2: 'off', storage: 'off' },
  });
  expect(render({ ...off, lab: 'b' }).match(/halab --lab b up/g)).toHaveLength(2);
});

it('does not claim that a node lacks the address if the node could not be read', () => {
  const state = recordedState('bare');
  const node2 = { name: 'node2', reachable: false, reason: 'no response' } as const;
  const view = buildTestView(
    { ...state, machines: { ...state.machines, node2 } },
    { client: samples('||||') },
  );
  const lines = renderLabView(view, createStyle({ width: 100 }), 99);
  expect(lines.find((line) => line.startsWith(view.address.ip))).toMatch(/not assigned.*unknown/);
});

it('marks a check that could not be evaluated with "?" instead of as failed', () => {
  const view = views['after-a-drill'] as LabView;
  const checks = (view.position?.checks ?? []).map((verdict) => ({
    ...verdict,
    status: 'unknown' as const,
  }));
  const text = renderLabView(
    { ...view, position: view.position && { ...view.position, checks } },
    createStyle({ width: 79 }),
    99,
  ).join('\n');
  expect(text.match(/^\? /gm)).toHaveLength(2);
  expect(text).not.toMatch(/✗|All checks pass/);
});
