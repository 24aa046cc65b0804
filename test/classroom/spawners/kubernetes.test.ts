import { expect, it } from 'vitest';
import { createKubernetesSpawner } from '../../../src/classroom/spawners/kubernetes.ts';
import { startFakeApi } from './kubernetes-api.ts';

const POD = 'pods/a-seat-1-0';
const CLAIM = 'persistentvolumeclaims/a-seat-1';
const seat = { number: 1, key: 'first-key' };
const seatWithOtherKey = { number: 1, key: 'second-key' };

const running = { podIP: '192.0.2.1', containerStatuses: [{ state: { running: {} } }] };
const unscheduled = { conditions: [{ type: 'PodScheduled', status: 'False' }] };
const crashing = { containerStatuses: [{ state: { waiting: { reason: 'CrashLoopBackOff' } } }] };

const createSpawner = (image: string, release = 'a') =>
  createKubernetesSpawner(
    {
      namespace: 'class',
      owner: 'owner',
      namePrefix: `${release}-seat-`,
      hasKvm: false,
      podTemplate: {
        metadata: { labels: { release } },
        spec: { containers: [{ name: 'seat', image }] },
      },
      volumeClaim: {},
    },
    [],
  );

/** Starts a seat with the container image "old", and gives its pod a status. */
async function startSeat(status: object) {
  const objects = await startFakeApi();
  const spawner = await createSpawner('old');
  await spawner.start(seat);
  const pod = Object.assign(objects.get(POD) ?? expect.unreachable(), { status });
  return { objects, spawner, pod };
}

it.each([
  ['start', 'an unscheduled pod after an upgrade', unscheduled, 'new'],
  ['start', 'a crashing pod after an upgrade', crashing, 'new'],
  ['restart', 'a running pod after an upgrade', running, 'new'],
  ['restart', 'a running pod without an upgrade', running, 'old'],
] as const)('%s replaces %s, and keeps its volume', async (method, _, status, image) => {
  const { objects, pod } = await startSeat(status);
  const claim = objects.get(CLAIM);
  const spawner = await createSpawner(image);
  await spawner[method](seat);
  expect(pod.metadata.deletionTimestamp).toBeDefined();
  expect(await spawner.start(seat)).toHaveProperty('problem');
  objects.delete(POD);
  await spawner.start(seat);
  expect(objects.get(POD)?.spec).toMatchObject({ containers: [{ image }] });
  expect(objects.get(POD)?.metadata.deletionTimestamp).toBeUndefined();
  expect(objects.get(CLAIM)).toBe(claim);
});

it.each([
  ['a running pod after an upgrade', running, 'new'],
  ['an unscheduled pod without an upgrade', unscheduled, 'old'],
])('start keeps %s', async (_, status, image) => {
  const { pod } = await startSeat(status);
  await (await createSpawner(image)).start(seat);
  expect(pod.metadata.deletionTimestamp).toBeUndefined();
});

it('refuses the volume of another key, and changes nothing', async () => {
  const { objects, spawner } = await startSeat(running);
  const before = structuredClone(objects);
  expect(await spawner.start(seatWithOtherKey)).toEqual({
    problem: expect.stringContaining('a-seat-1'),
  });
  for (const method of ['restart', 'stop', 'remove'] as const)
    await spawner[method](seatWithOtherKey);
  expect(objects).toEqual(before);
  expect(JSON.stringify(objects.get(CLAIM))).not.toContain(seat.key);
});

it("replaces an orphan's Secret once its volume claim is deleted", async () => {
  const { objects, spawner } = await startSeat(unscheduled);
  objects.delete(CLAIM);
  await spawner.start(seatWithOtherKey);
  expect(objects.get('secrets/a-seat-1')).toMatchObject({ stringData: { key: 'second-key' } });
  expect(objects.has(CLAIM)).toBe(true);
});

it('lists the seats of its own release that have a volume', async () => {
  const { spawner } = await startSeat(running);
  for (const number of [10, 2]) await spawner.start({ ...seat, number });
  await (await createSpawner('old', 'b')).start({ ...seat, number: 3 });
  await spawner.remove(seat);
  expect(await spawner.list()).toEqual([2, 10]);
});

it('refuses a namespace that does not enforce Pod Security "restricted"', async () => {
  await startFakeApi('baseline');
  await expect(createSpawner('old')).rejects.toMatchObject({
    next: expect.stringContaining('kubectl label'),
  });
});
