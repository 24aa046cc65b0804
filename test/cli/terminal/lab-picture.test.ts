import stringWidth from 'fast-string-width';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { LabNow } from '../../../src/app/live/now.ts';
import type { Work } from '../../../src/app/live/work.ts';
import { renderLabNow } from '../../../src/cli/terminal/lab-picture.ts';
import { makeStyle } from '../../../src/cli/terminal/style.ts';
import { nameLab } from '../../../src/cli/terminal/which-lab.ts';
import { ago, classic, pictureOf, progressAt, samples, standing } from '../../app/live/scene.ts';
import { recordedNames, recordedState } from '../../fixtures/load.ts';

const drilled: Work = {
  steps: {},
  lastDrill: {
    ...{ drill: 'power-cut', at: ago(60), seconds: 22.6, failure: null },
    parts: { detection: 11, fencing: null, promotion: 2.1, start: 9.5 },
  },
};

const scenes: Readonly<Record<string, LabNow>> = {
  bare: pictureOf(recordedState('bare')),
  healthy: pictureOf(recordedState('drbd-promotable'), {
    progress: progressAt('drbd', 'clone'),
    client: samples('|'.repeat(200)),
  }),
  copying: pictureOf(recordedState('drbd-copying'), {
    progress: progressAt('drbd', 'clone'),
    client: samples(`${'|'.repeat(30)}${'_'.repeat(14)}${'|'.repeat(50)}`),
  }),
  'node-down': pictureOf(recordedState('one-node-down'), {
    progress: progressAt('virtual-ip', 'vip'),
    lab: standing('power-off', 'power-cut', 34),
    power: { node1: 'running', node2: 'off', storage: 'running' },
    client: samples(`${'|'.repeat(50)}${'_'.repeat(21)}|||||||||||||`),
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
  'after-a-drill': pictureOf(recordedState('vip-on-node2'), {
    progress: progressAt('virtual-ip', 'vip'),
    client: samples(`${'|'.repeat(50)}${'_'.repeat(21)}${'|'.repeat(80)}`),
    work: drilled,
  }),
  split: pictureOf(recordedState('split-membership'), {
    progress: progressAt('virtual-ip', 'vip'),
    lab: standing('unplug', null, 90),
    client: samples('||||__||||__||||||||_|||'),
  }),
  reset: pictureOf(recordedState('vip-started'), {
    progress: progressAt('virtual-ip', 'vip'),
    blind:
      'halab is at work: bringing the machines to the start of "A virtual address that moves by itself" (since 14:03:01).',
    client: samples('||||||||   '),
  }),
  crowded: pictureOf(recordedState('fencing-race-without-1'), {
    progress: progressAt('fencing', 'race'),
    client: samples('|'.repeat(200)),
  }),
  'crowded-after-a-drill': pictureOf(recordedState('quorum-half-without-1'), {
    progress: progressAt('quorum', 'half'),
    client: samples(`${'|'.repeat(50)}${'_'.repeat(21)}${'|'.repeat(20)}`),
    work: drilled,
  }),
};

// The time of day stands in a picture.
beforeAll(() => {
  vi.stubEnv('TZ', 'UTC');
});
afterAll(() => {
  vi.unstubAllEnvs();
});

describe.each(Object.keys(scenes))('the picture of %s', (name) => {
  it.each([
    [80, 22],
    [120, 38],
  ])('fits %i columns and %i rows', async (columns, rows) => {
    const now = scenes[name] as LabNow;
    const lines = renderLabNow(now, makeStyle({ width: columns - 1 }), rows);
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(
      `golden/watch/${name}-${columns}.txt`,
    );
    expect(lines.length).toBeLessThanOrEqual(rows);
    expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThan(columns);
  });
});

it.each([
  ['pacemaker-3.0.0', 'states'],
  ['heartbeat-3.0.6', 'states-of-the-classic'],
])('shows what each recorded state of %s is like', async (versions, file) => {
  const names = new Map<string, string[]>();
  for (const name of recordedNames(versions).filter((name) => !/-without-\d+$/.test(name))) {
    const now = pictureOf(recordedState(name, versions));
    const lines = renderLabNow(now, makeStyle({ width: 79 }), 99);
    const cluster = lines.slice(1, lines.indexOf('Lesson: Meet your machines')).join('\n');
    names.set(cluster, [...(names.get(cluster) ?? []), name]);
  }
  const pictures = [...names].map(
    ([cluster, same]) => `== ${same.join(', ')}\n${cluster.replace(/^\n/, '')}`,
  );
  await expect(pictures.join('\n')).toMatchFileSnapshot(`golden/watch/${file}.txt`);
});

it("speaks of the course's own stack where nothing is set up, and of none where nobody can tell", () => {
  const rowsOf = (now: LabNow): string =>
    renderLabNow(now, makeStyle({ width: 79 }), 99)
      .slice(3, 6)
      .join('\n');
  const bare = recordedState('bare');
  expect(rowsOf(pictureOf(bare))).toMatch(/^Machine.*\nPacemaker +· not set up +· not set up\n$/);
  expect(rowsOf(pictureOf(bare, { course: classic }))).toMatch(
    /^Machine.*\nHeartbeat +· not set up +· not set up\nResources +○ holds none +○ holds none$/,
  );
  const unseen = pictureOf(bare, { look: null });
  expect(rowsOf(unseen)).toMatch(/^Machine.*\n\nLesson/);
});

it('keeps the client and the task in sight beside any number of resources', () => {
  const now = scenes.healthy as LabNow;
  const [first] = now.resources;
  const resources = Array.from({ length: 200 }, (_, at) => ({ ...first, id: `ip${at}` }));
  const lines = renderLabNow({ ...now, resources } as LabNow, makeStyle({ width: 79 }), 22);
  expect(lines).toHaveLength(22);
  expect(lines.join('\n')).toMatch(/ip0.*more lines in a higher terminal.*answers\nTask \d/s);
});

it('says at their end that checks are left out', () => {
  const lines = renderLabNow(
    scenes['crowded-after-a-drill'] as LabNow,
    makeStyle({ width: 79 }),
    14,
  );
  expect(lines).toHaveLength(14);
  expect(lines.at(-1)).toMatch(/more lines in a higher terminal/);
});

it('breaks no line where the commands name a lab', () => {
  nameLab('a-lab-whose-name-is-rather-long');
  for (const now of Object.values(scenes))
    for (const rows of [14, 22, 60])
      for (const line of renderLabNow(now, makeStyle({ width: 79 }), rows))
        expect(stringWidth(line), line).toBeLessThan(80);
  nameLab('default');
});
