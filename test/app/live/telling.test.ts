import { mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { eventsBetween } from '../../../src/app/live/events.ts';
import type { LabNow } from '../../../src/app/live/now.ts';
import { tellAt } from '../../../src/app/live/telling.ts';
import { type Watcher, watcherOf } from '../../../src/app/live/watcher.ts';
import { getLabDir } from '../../../src/lab/lab.ts';
import { makeRunFolder, removeRunFolder } from '../../../src/util/own-folder.ts';
import { recordedState } from '../../fixtures/load.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';
import { until } from '../../support/wait.ts';
import { pictureOf } from './scene.ts';

let memory: LabInMemory;
/** What ends what a test has opened. */
const ends: (() => Promise<void> | void)[] = [];

beforeEach(() => {
  memory = makeLabInMemory({ machineCount: 3 });
  memory.recorded = () => 'vip-started';
  makeRunFolder(memory.lab.runFolder);
});
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
  removeRunFolder(memory.lab.runFolder);
  memory.remove();
});

interface Window {
  readonly watcher: Watcher;
  /** How often it has asked a machine something. */
  asked(): number;
  /** All that it has shown. */
  readonly shown: readonly LabNow[];
  /** Settles when it has ended. */
  readonly ended: Promise<void>;
  end(): Promise<void>;
}

async function open(): Promise<Window> {
  const { tools, lab } = memory;
  const shell = tools.shellOf(lab);
  let asked = 0;
  const runAsRoot: typeof shell.runAsRoot = (...words) => {
    asked += 1;
    return shell.runAsRoot(...words);
  };
  const watcher = await watcherOf('test', { ...tools, shellOf: () => ({ runAsRoot }) }, 100);
  const shown: LabNow[] = [];
  watcher.onChange = () => shown.push(watcher.now());
  const stop = new AbortController();
  const ended = watcher.watch(stop.signal);
  // At once: it may fail while a test still waits for another window, and what nobody has caught by then fails the whole run.
  const over = ended.catch(() => {});
  const end = async (): Promise<void> => {
    stop.abort();
    await over;
  };
  ends.push(end);
  return { watcher, asked: () => asked, shown, ended, end };
}

const sees = ({ watcher }: Window): Promise<void> =>
  until(() => expect(watcher.now().seenAt).not.toBeNull());

/** Turns node2 off, and waits until these windows show it. */
async function cutPower(...windows: readonly Window[]): Promise<void> {
  memory.recorded = () => 'one-node-down';
  memory.power.node2 = 'off';
  for (const { watcher } of windows)
    await until(() =>
      expect(watcher.now().machines[1]).toMatchObject({
        power: 'off',
        node: { standing: 'offline' },
      }),
    );
}

const sockets = (): string[] =>
  readdirSync(memory.lab.runFolder).map((name) => join(memory.lab.runFolder, name));

/** Where the observer of the lab is. */
async function place(): Promise<string> {
  const window = await open();
  await until(() => expect(sockets().map((path) => basename(path).length)).toEqual([14]));
  const [path = ''] = sockets();
  await window.end();
  expect(sockets()).toEqual([]);
  return path;
}

const inLines = (picture: LabNow): string =>
  eventsBetween(null, picture)
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

/** Somebody else at that path. */
async function standAt(path: string, onSocket: (socket: Socket) => void): Promise<void> {
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('error', () => {});
    onSocket(socket);
  });
  await new Promise<void>((resolve) => server.listen(`${path}-other`, resolve));
  renameSync(`${path}-other`, path);
  ends.push(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
}

it('looks at the machines once for two windows', async () => {
  const first = await open();
  await sees(first);
  const second = await open();
  await sees(second);
  expect(second.watcher.now().resources).toMatchObject([{ id: 'vip' }]);
  await cutPower(first, second);
  expect(second.asked()).toBe(0);
  expect(sockets().map((path) => statSync(path).mode & 0o777)).toEqual([0o600]);
});

it('goes on when the observer ends, and shows nothing else meanwhile', async () => {
  const first = await open();
  await sees(first);
  const others = [await open(), await open()];
  for (const { watcher } of others)
    await until(() => expect(watcher.now().client?.marks.length).toBeGreaterThan(5));
  await first.end();
  await until(() => expect(others.some((window) => window.asked() > 0)).toBe(true));
  for (const { watcher } of others)
    await until(() =>
      expect(watcher.now().client?.marks.slice(-2)).toEqual(['answered', 'answered']),
    );
  for (const { shown } of others) {
    const seen = shown.slice(shown.findIndex(({ client }) => client !== null));
    const whatStays = ({ resources, address, dcs, machines, place }: LabNow) =>
      JSON.stringify({ resources, address, dcs, machines, place });
    expect([...new Set(seen.map(whatStays))]).toHaveLength(1);
    expect(seen.map(({ client }) => client?.marks[0])).not.toContain(undefined);
  }
  await cutPower(...others);
  // One of them has given way to the other.
  const asked = others.map((window) => window.asked());
  memory.recorded = () => 'vip-started';
  memory.power.node2 = 'running';
  for (const { watcher } of others)
    await until(() => expect(watcher.now().machines[1]).toMatchObject({ power: 'on' }));
  expect(others.filter((window, at) => window.asked() === asked[at])).toHaveLength(1);
});

it('takes the place of one that was killed, and leaves nothing there', async () => {
  const path = await place();
  const killed = createServer();
  await new Promise<void>((resolve) => killed.listen(`${path}-killed`, resolve));
  renameSync(`${path}-killed`, path);
  await new Promise((resolve) => killed.close(resolve));
  expect(sockets()).toEqual([path]);
  const first = await open();
  await sees(first);
  const second = await open();
  await sees(second);
  expect(second.asked()).toBe(0);
  await second.end();
  await first.end();
  expect(sockets()).toEqual([]);
});

it('takes the place of one that is stopped', async () => {
  await standAt(await place(), () => {});
  const first = await open();
  await sees(first);
  const second = await open();
  await sees(second);
  expect(second.asked()).toBe(0);
});

it('gives way to who has taken its place, as one does that was stopped and goes on', async () => {
  const window = await open();
  await sees(window);
  const [path = ''] = sockets();
  const told = { ...window.watcher.now(), dcs: ['told'] };
  await standAt(path, (socket) => {
    const timer = setInterval(() => socket.write(inLines(told)), 50);
    socket.once('close', () => clearInterval(timer));
  });
  await until(() => expect(window.watcher.now().dcs).toEqual(['told']));
  const asked = window.asked();
  await new Promise((resolve) => setTimeout(resolve, 500));
  expect(window.asked()).toBe(asked);
});

it.each([
  ['words', 'Hello.\n'],
  ['a number', '42\n'],
  ['nothing', 'null\n'],
  ['an empty line', '\n'],
  ['another lab', inLines({ ...pictureOf(recordedState('vip-started')), lab: 'other' })],
  ['a part of a picture', '{"type":"now","lab":"test"}\n'],
  ['no end', 'x'.repeat(11_000_000)],
])('looks for itself where something else is told: %s', async (_, text) => {
  await standAt(await place(), (socket) => socket.write(text));
  const window = await open();
  await sees(window);
  expect(window.asked()).toBeGreaterThan(0);
});

it('ends in each window with the lab', async () => {
  const windows = [await open(), await open()];
  for (const window of windows) await sees(window);
  rmSync(getLabDir('test'), { recursive: true });
  for (const { ended } of windows)
    await expect(ended).rejects.toThrow('There is no lab named "test" yet.');
});

it('tells one that reads slowly no more than it takes, and then the newest', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'halab-telling-'));
  const path = join(folder, 'watch');
  const stop = new AbortController();
  let changes = 0;
  let told = 0;
  const now = () => {
    told += 1;
    return { lab: 'x'.repeat(1_000_000), at: String(changes) } as LabNow;
  };
  const telling = tellAt(path, { now, changes: () => changes++, second: 10, signal: stop.signal });
  ends.push(async () => {
    stop.abort();
    await telling;
    rmSync(folder, { recursive: true });
  });
  await until(() => expect(readdirSync(folder)).toEqual(['watch']));
  const reader = connect(path).setEncoding('utf8');
  reader.on('error', () => {});
  await until(() => expect(told).toBe(1));
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(told).toBe(1);
  changes = 1000;
  let text = '';
  reader.on('data', (piece: string) => {
    text += piece;
  });
  const nows = (): string[] => text.match(/^\{"type":"now".*\n/gm) ?? [];
  await until(() => expect(nows().length).toBeGreaterThan(1));
  expect(JSON.parse(nows()[1] ?? '')).toMatchObject({
    at: expect.stringMatching(/^1\d{3}$/),
  });
});
