import { existsSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { labFiles, readLab } from '../../../src/lab/state/lab.ts';
import { sampleCrashPoints } from '../../support/sample.ts';
import { createFakeHost, type FakeHost } from './fake-host.ts';

type Action = 'up' | 'down' | 'destroy';

const crash = new Error('simulated crash');

/** Runs an action, and crashes or aborts it at the nth point. Returns the points that it reached. */
async function interrupt(host: FakeHost, action: Action, cause: string, pointNumber: number) {
  const points: string[] = [];
  const controller = new AbortController();
  host.onCrashPoint = (point) => {
    if (points.push(point) < pointNumber) return;
    if (cause === 'a crash') throw crash;
    controller.abort();
  };
  await host[action]({ signal: controller.signal }).catch((error: unknown) => {
    if (error !== crash) expect(error).toMatchObject({ exitCode: 130 });
  });
  // Work on the other machine must run into the crash too.
  await setImmediate();
  host.onCrashPoint = () => {};
  return points;
}

const summarize = ({ lab, power, isPrepared, created, provisioned }: FakeHost) => ({
  power: Object.values(power),
  isPrepared,
  created,
  provisioned: [...provisioned].sort(),
  hasFiles: [lab.dir, `${labFiles.key(lab)}.pub`].map(existsSync),
  isComplete: existsSync(lab.dir) && readLab('test').state.complete,
});

const outcomes = {
  up: {
    power: ['running', 'running'],
    isPrepared: true,
    created: ['node1', 'node2'],
    provisioned: ['node1', 'node2'],
    hasFiles: [true, true],
    isComplete: true,
  },
  destroy: { power: ['absent', 'absent'], isPrepared: false, hasFiles: [false, false] },
};

it.each([
  ['up', 'a crash', 'up', 20],
  ['up', 'Ctrl-C', 'up', 20],
  ['up', 'a crash', 'down', 5],
  ['destroy', 'a crash', 'up', 20],
  ['destroy', 'a crash', 'destroy', 2],
] as const)('completes "%s" after %s at any point of "%s"', async (next, cause, action, count) => {
  const run = async (number: number): Promise<string[]> => {
    const host = createFakeHost();
    try {
      if (action !== 'up') await host.up();
      const points = await interrupt(host, action, cause, number);
      await host[next]();
      expect(summarize(host), points[number - 1]).toMatchObject(outcomes[next]);
      return points;
    } finally {
      host.remove();
    }
  };
  const points = await run(Infinity);
  expect(points.length).toBeGreaterThanOrEqual(count);
  for (const number of sampleCrashPoints(points))
    expect((await run(number)).length).toBeGreaterThanOrEqual(number);
});
