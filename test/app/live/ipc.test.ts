import { mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { publishViews } from '../../../src/app/live/ipc.ts';
import type { LabView } from '../../../src/app/live/lab-view.ts';
import { createWatcher, type Watcher } from '../../../src/app/live/leader-election.ts';
import { diffViews } from '../../../src/app/live/view-updates.ts';
import { getLabDir } from '../../../src/lab/state/lab.ts';
import { makeRunDir, removeRunDir } from '../../../src/util/private-dir.ts';
import { recordedState } from '../../fixtures/load.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';
import { until } from '../../support/wait.ts';
import { buildTestView } from './view-builder.ts';

let memory: InMemoryLab;
/** Cleanup functions that run after each test. */
const cleanups: (() => Promise<void> | void)[] = [];

beforeEach(() => {
  memory = createInMemoryLab({ machineCount: 3 });
  memory.fixture = () => 'vip-started';
  makeRunDir(memory.lab.runDir);
});
afterEach(async () => {
  for (const end of cleanups.splice(0)) await end();
  removeRunDir(memory.lab.runDir);
  memory.remove();
});

interface Client {
  readonly watcher: Watcher;
  /** Returns how many commands this client has run on the machines. */
  countCommands(): number;
  /** Every view that this client has shown. */
  readonly shown: readonly LabView[];
  /** Settles when the client stops watching. */
  readonly ended: Promise<void>;
  end(): Promise<void>;
}

async function open(): Promise<Client> {
  const { deps, lab } = memory;
  const shell = deps.createShell(lab);
  let countsBefore = 0;
  const runAsRoot: typeof shell.runAsRoot = (...args) => {
    countsBefore += 1;
    return shell.runAsRoot(...args);
  };
  const watcher = await createWatcher('test', { ...deps, createShell: () => ({ runAsRoot }) }, 100);
  const shown: LabView[] = [];
  watcher.onChange = () => shown.push(watcher.getView());
  const stop = new AbortController();
  const ended = watcher.watch(stop.signal);
  // Attach the handler now. The client may fail while the test awaits another one, and an unhandled
  // rejection fails the whole run.
  const settled = ended.catch(() => {});
  const end = async (): Promise<void> => {
    stop.abort();
    await settled;
  };
  cleanups.push(end);
  return { watcher, countCommands: () => countsBefore, shown, ended, end };
}

const waitForFirstPoll = ({ watcher }: Client): Promise<void> =>
  until(() => expect(watcher.getView().polledAt).not.toBeNull());

/** Powers node2 off and waits until the clients show that. */
async function cutPower(...viewers: readonly Client[]): Promise<void> {
  memory.fixture = () => 'one-node-down';
  memory.power.node2 = 'off';
  for (const { watcher } of viewers)
    await until(() =>
      expect(watcher.getView().machines[1]).toMatchObject({
        power: 'off',
        node: { status: 'offline' },
      }),
    );
}

const listSockets = (): string[] =>
  readdirSync(memory.lab.runDir).map((name) => join(memory.lab.runDir, name));

/** Finds the path of the leader's socket by starting and stopping a client. */
async function findSocketPath(): Promise<string> {
  const viewer = await open();
  await until(() => expect(listSockets().map((path) => basename(path).length)).toEqual([14]));
  const [path = ''] = listSockets();
  await viewer.end();
  expect(listSockets()).toEqual([]);
  return path;
}

const toNdjson = (view: LabView): string =>
  diffViews(null, view)
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

/** Replaces the socket at `path` with a fake leader. */
async function startFakeLeader(path: string, onSocket: (socket: Socket) => void): Promise<void> {
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('error', () => {});
    onSocket(socket);
  });
  await new Promise<void>((resolve) => server.listen(`${path}-other`, resolve));
  renameSync(`${path}-other`, path);
  cleanups.push(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
}

it('polls the machines only once for two clients', async () => {
  const first = await open();
  await waitForFirstPoll(first);
  const second = await open();
  await waitForFirstPoll(second);
  expect(second.watcher.getView().resources).toMatchObject([{ id: 'vip' }]);
  await cutPower(first, second);
  expect(second.countCommands()).toBe(0);
  expect(listSockets().map((path) => statSync(path).mode & 0o777)).toEqual([0o600]);
});

it('elects a new leader when the leader exits, without disturbing the view', async () => {
  const first = await open();
  await waitForFirstPoll(first);
  const others = [await open(), await open()];
  for (const { watcher } of others)
    await until(() => expect(watcher.getView().client?.results.length).toBeGreaterThan(5));
  await first.end();
  await until(() => expect(others.some((viewer) => viewer.countCommands() > 0)).toBe(true));
  for (const { watcher } of others)
    await until(() =>
      expect(watcher.getView().client?.results.slice(-2)).toEqual(['answered', 'answered']),
    );
  for (const { shown } of others) {
    const views = shown.slice(shown.findIndex(({ client }) => client !== null));
    const getStableFields = ({ resources, address, dcs, machines, position }: LabView) =>
      JSON.stringify({ resources, address, dcs, machines, position });
    expect([...new Set(views.map(getStableFields))]).toHaveLength(1);
    expect(views.map(({ client }) => client?.results[0])).not.toContain(undefined);
  }
  await cutPower(...others);
  // Exactly one of the two clients polls.
  const countsBefore = others.map((viewer) => viewer.countCommands());
  memory.fixture = () => 'vip-started';
  memory.power.node2 = 'running';
  for (const { watcher } of others)
    await until(() => expect(watcher.getView().machines[1]).toMatchObject({ power: 'on' }));
  expect(
    others.filter((viewer, index) => viewer.countCommands() === countsBefore[index]),
  ).toHaveLength(1);
});

it('replaces the socket of a killed leader, and removes its own on exit', async () => {
  const path = await findSocketPath();
  const killed = createServer();
  await new Promise<void>((resolve) => killed.listen(`${path}-killed`, resolve));
  renameSync(`${path}-killed`, path);
  await new Promise((resolve) => killed.close(resolve));
  expect(listSockets()).toEqual([path]);
  const first = await open();
  await waitForFirstPoll(first);
  const second = await open();
  await waitForFirstPoll(second);
  expect(second.countCommands()).toBe(0);
  await second.end();
  await first.end();
  expect(listSockets()).toEqual([]);
});

it('replaces a leader that has stopped responding', async () => {
  await startFakeLeader(await findSocketPath(), () => {});
  const first = await open();
  await waitForFirstPoll(first);
  const second = await open();
  await waitForFirstPoll(second);
  expect(second.countCommands()).toBe(0);
});

it('becomes a follower when another process takes over the socket', async () => {
  const viewer = await open();
  await waitForFirstPoll(viewer);
  const [path = ''] = listSockets();
  const fakeView = { ...viewer.watcher.getView(), dcs: ['fake'] };
  await startFakeLeader(path, (socket) => {
    const timer = setInterval(() => socket.write(toNdjson(fakeView)), 50);
    socket.once('close', () => clearInterval(timer));
  });
  await until(() => expect(viewer.watcher.getView().dcs).toEqual(['fake']));
  const countsBefore = viewer.countCommands();
  await new Promise((resolve) => setTimeout(resolve, 500));
  expect(viewer.countCommands()).toBe(countsBefore);
});

it.each([
  ['plain text', 'Hello.\n'],
  ['a number', '42\n'],
  ['null', 'null\n'],
  ['an empty line', '\n'],
  ['another lab', toNdjson({ ...buildTestView(recordedState('vip-started')), lab: 'other' })],
  ['an incomplete view', '{"type":"tick","lab":"test"}\n'],
  ['an endless line', 'x'.repeat(11_000_000)],
])('polls by itself if the socket sends %s', async (_, text) => {
  await startFakeLeader(await findSocketPath(), (socket) => socket.write(text));
  const viewer = await open();
  await waitForFirstPoll(viewer);
  expect(viewer.countCommands()).toBeGreaterThan(0);
});

it('stops every client when the lab is destroyed', async () => {
  const viewers = [await open(), await open()];
  for (const viewer of viewers) await waitForFirstPoll(viewer);
  rmSync(getLabDir('test'), { recursive: true });
  for (const { ended } of viewers)
    await expect(ended).rejects.toThrow('There is no lab named "test" yet.');
});

it('sends a slow subscriber one view at a time, and then the newest', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'halab-ipc-'));
  const path = join(dir, 'watch');
  const stop = new AbortController();
  let revision = 0;
  let viewCount = 0;
  const getView = () => {
    viewCount += 1;
    return { lab: 'x'.repeat(1_000_000), at: String(revision) } as LabView;
  };
  const publishing = publishViews(path, {
    getView,
    getRevision: () => revision++,
    secondMs: 10,
    signal: stop.signal,
  });
  cleanups.push(async () => {
    stop.abort();
    await publishing;
    rmSync(dir, { recursive: true });
  });
  await until(() => expect(readdirSync(dir)).toEqual(['watch']));
  const reader = connect(path).setEncoding('utf8');
  reader.on('error', () => {});
  await until(() => expect(viewCount).toBe(1));
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(viewCount).toBe(1);
  revision = 1000;
  let text = '';
  reader.on('data', (chunk: string) => {
    text += chunk;
  });
  const getTicks = (): string[] => text.match(/^\{"type":"tick".*\n/gm) ?? [];
  await until(() => expect(getTicks().length).toBeGreaterThan(1));
  expect(JSON.parse(getTicks()[1] ?? '')).toMatchObject({
    at: expect.stringMatching(/^1\d{3}$/),
  });
});
