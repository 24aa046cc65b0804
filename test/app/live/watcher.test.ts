import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { LabNow } from '../../../src/app/live/now.ts';
import { type Watcher, watcherOf } from '../../../src/app/live/watcher.ts';
import { noteEvent } from '../../../src/lab/event-log.ts';
import { changeLab, getLabDir } from '../../../src/lab/lab.ts';
import { withLock } from '../../../src/lab/lock.ts';
import { type LabInMemory, makeLabInMemory, unreachable } from '../../support/in-memory-lab.ts';
import { until } from '../../support/wait.ts';

let memory: LabInMemory;
let watcher: Watcher;
let stop: AbortController;
let watching: Promise<void>;
let warnings: string[];
const onWarning = (warning: Error): void => {
  warnings.push(warning.message);
};

beforeEach(async () => {
  warnings = [];
  process.on('warning', onWarning);
  memory = makeLabInMemory({ machineCount: 3 });
  memory.recorded = () => 'vip-started';
  stop = new AbortController();
  watcher = await watcherOf('test', memory.tools, 20);
  watching = watcher.watch(stop.signal);
  watching.catch(() => {});
  await seen(({ seenAt }) => expect(seenAt).not.toBeNull());
});
afterEach(async () => {
  stop.abort();
  await watching.catch(() => {});
  process.off('warning', onWarning);
  memory.remove();
  // Node tells so of listeners that pile up: it would stand on the screen.
  expect(warnings).toEqual([]);
});

const seen = (what: (now: LabNow) => void): Promise<void> => until(() => what(watcher.now()));
const machine = (now: LabNow, name: string) => now.machines.find((one) => one.name === name);
const all = ['node1', 'node2', 'storage'];
const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 300));

it('sees the machines, the cluster and what a client sees, and changes nothing', async () => {
  await seen(({ machines, address, resources, client, dcs }) => {
    expect(machines.map(({ power, cable }) => [power, cable])).toEqual(all.map(() => ['on', true]));
    expect(dcs).toHaveLength(1);
    expect(resources).toMatchObject([{ id: 'vip', trouble: null }]);
    expect(address.on).toMatchObject([{ isByHand: false }]);
    expect(client?.from).toBe('storage');
    expect(client?.marks.slice(-3)).toEqual(['answered', 'answered', 'answered']);
  });
  expect(memory.asked.filter((question) => !/^on \w+: .*observe/s.test(question))).toEqual([]);
});

it('tells of a switch that does not run, and leaves it to others to start it', async () => {
  expect(watcher.now().noSwitch).toBe(false);
  memory.isPrepared = false;
  await seen(({ noSwitch }) => expect(noSwitch).toBe(true));
  expect(memory.asked).not.toContain('prepare');
  memory.isPrepared = true;
  await seen(({ noSwitch }) => expect(noSwitch).toBe(false));
});

it('goes on when a machine dies, and sees it come back', async () => {
  await seen(({ client }) => expect(client?.marks.length).toBeGreaterThan(2));
  memory.recorded = () => 'one-node-down';
  memory.pings = () => false;
  memory.power.node2 = 'off';
  await seen((now) => {
    expect(machine(now, 'node2')).toMatchObject({ power: 'off', node: { standing: 'offline' } });
    expect(machine(now, 'node1')).toMatchObject({ power: 'on', node: { isDc: true } });
    expect(now.client?.marks.slice(-3)).toEqual(['lost', 'lost', 'lost']);
  });
  memory.recorded = () => 'vip-started';
  memory.pings = () => true;
  memory.power.node2 = 'running';
  await seen((now) => {
    expect(machine(now, 'node2')).toMatchObject({ power: 'on', node: { standing: 'online' } });
    expect(now.client?.marks.at(-1)).toBe('answered');
  });
});

it('keeps the client asking through a look that shows nothing', async () => {
  await seen(({ client }) => expect(client?.marks.length).toBeGreaterThan(2));
  memory.recorded = () => null;
  memory.answer = () => unreachable;
  await seen(({ resources }) => expect(resources).toEqual([]));
  memory.pings = () => false;
  await seen(({ client }) => {
    expect(client?.marks.slice(-3)).toEqual(['lost', 'lost', 'lost']);
    expect(client?.marks[0]).toBe('answered');
  });
});

it('shows nothing on a machine that was turned off, also before the next look', async () => {
  await seen(({ address }) => expect(address.on).toHaveLength(1));
  const active = watcher.now().address.on[0]?.machine ?? '';
  memory.power[active] = 'off';
  await seen((now) => expect(machine(now, active)).toMatchObject({ power: 'off' }));
  const now = watcher.now();
  expect(now.address.on).toEqual([]);
  expect(machine(now, active)?.node).toMatchObject({ standing: 'unnoticed', ring: null });
});

it('leaves the machines alone while they are brought back, says so, and goes on', async () => {
  let wasOldTakenForNew = false;
  await withLock('test', 'bringing the machines to the start', async () => {
    changeLab(memory.lab, { checkpointing: { doing: 'restoring', name: 'lesson-hosts' } });
    await seen(({ blind, address }) => {
      expect(blind).toContain('bringing the machines to the start');
      // What was seen last stands there still.
      expect(address.on).toHaveLength(1);
    });
    for (const name of all) memory.power[name] = 'paused';
    await pause();
    const asked = memory.asked.length;
    await pause();
    expect(memory.asked.slice(asked)).toEqual([]);
    memory.recorded = () => 'bare';
    for (const name of all) memory.power[name] = 'running';
    changeLab(memory.lab, { checkpointing: null });
  });
  await seen(({ blind, address, client }) => {
    if (blind === null && address.on.length > 0) wasOldTakenForNew = true;
    expect(blind).toBeNull();
    expect(address.on).toEqual([]);
    // Nobody misses an address that is not in use.
    expect(client).toBeNull();
  });
  expect(wasOldTakenForNew).toBe(false);
});

it('opens no connection beside a halab that is at work, and asks the hypervisor nothing then', async () => {
  await withLock('test', 'removing the lab', async () => {
    // The connections are closed before the machines go.
    for (const name of all) memory.power[name] = 'off';
    let asked = 0;
    memory.at = (moment) => {
      if (moment === 'looking at the power') asked += 1;
    };
    await seen(({ blind }) => expect(blind).toContain('removing the lab'));
    await pause();
    expect(asked).toBe(0);
  });
  await seen((now) => expect(machine(now, 'node1')).toMatchObject({ power: 'off' }));
});

it('ends with the lab', async () => {
  rmSync(getLabDir('test'), { recursive: true });
  await expect(watching).rejects.toThrow('There is no lab named "test" yet.');
});

it('tells what other halabs do', async () => {
  noteEvent('test', { type: 'step-started', step: 'drill', title: 'Cutting the power' });
  await seen(({ steps }) => expect(steps).toMatchObject([{ title: 'Cutting the power' }]));
});
