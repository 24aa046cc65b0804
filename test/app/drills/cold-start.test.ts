import '../../support/file-lock-mocks.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runDrill } from '../../../src/app/drills/run.ts';
import { readStateSummary } from '../../../src/app/live/state-summary.ts';
import { endInspection, startInspection } from '../../../src/app/saved-work/inspection.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { suspendLab } from '../../../src/app/saved-work/suspend.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import type { ColdStartTrial } from '../../../src/course/model/lesson.ts';
import { readLab } from '../../../src/lab/state/lab.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

const world = vi.hoisted(() => ({
  timeMs: 0,
  /** Each sleep counts this many times, so that a long wait needs few polls. */
  sleepFactor: 10,
  load: 0,
  isServed: true,
  clients: [] as string[],
}));

vi.mock('node:timers/promises', () => ({
  async setTimeout(milliseconds: number) {
    world.timeMs += world.sleepFactor * milliseconds;
  },
}));
vi.mock('node:os', async (original) => ({
  ...(await original<object>()),
  loadavg: () => [world.load],
}));

const trial: ColdStartTrial = {
  id: 'cold-start',
  title: 'Survive a cold start',
  start: [{ on: ['node1'], run: 'START' }],
  after: [checkSchema.parse({ address: { ip: '192.168.56.100', on: 'one-node' } })],
  client: { ping: '192.168.56.100', from: 'storage' },
  leave: 'LEAVE',
  nodes: ['node1', 'node2'],
};

let memory: InMemoryLab;
/** The recorded state that the cluster has after each script. */
let states: Record<string, string>;

const emit = (): void => {};
const open = () => openSession('test', emit, { deps: memory.deps });
const run = async (changes: Partial<ColdStartTrial> = {}, signal?: AbortSignal) =>
  runDrill(await open(), { ...trial, ...changes }, { emit, signal });

function expectWorkIsBack(scripts = ['WORK']): void {
  expect(memory.executedScripts.node1).toEqual(scripts);
  expect(Object.values(memory.power)).toEqual(['running', 'running', 'running']);
  expect(readLab('test').state.pendingCheckpoint).toBeNull();
  expect(readLab('test').state.savedWork).toEqual([]);
}

beforeEach(() => {
  Object.assign(world, { sleepFactor: 10, load: 0, isServed: true, clients: [] });
  vi.spyOn(performance, 'now').mockImplementation(() => world.timeMs);
  memory = createInMemoryLab({ machineCount: 3 });
  memory.executedScripts.node1 = ['WORK'];
  states = { LEAVE: 'vip-on-node2' };
  memory.fixture = () => states[memory.executedScripts.node1?.at(-1) ?? ''] ?? 'vip-started';
  const { respond } = memory;
  memory.respond = (machine, script) => {
    if (!script.includes('record=$(date')) return respond(machine, script);
    world.clients.push(machine);
    return { ...respond(machine, script), exitCode: Number(!world.isServed) };
  };
});

afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

it('boots the nodes last, serves the client from each, and restores the lab', async () => {
  const { passed, verdicts } = await run();
  expect(passed).toBe(true);
  expect(verdicts.slice(1).map(({ expected }) => expected.data.nodes)).toEqual([
    ['node1'],
    ['node2'],
  ]);
  expect(memory.calls.filter((call) => /^(power off|start) /.test(call)).join()).toBe(
    'power off node1,power off node2,power off storage,start storage,start node1,start node2',
  );
  expect(memory.checkpoints.size).toBe(0);
  expectWorkIsBack();
});

it('does not credit a node that loses the service during the request', async () => {
  const { fixture } = memory;
  memory.fixture = () => (world.clients.length === 0 ? 'vip-on-node2' : fixture());
  const { verdicts } = await run();
  expect(verdicts.slice(1).flatMap(({ expected }) => expected.data.nodes)).toEqual([
    'node1',
    'node2',
  ]);
  expect(world.clients).toHaveLength(3);
});

it('tests a clone on each node without a switchover', async () => {
  states.LEAVE = 'two-online';
  expect((await run({ client: { command: 'ls', from: 'nodes' } })).passed).toBe(true);
  expect(world.clients).toEqual(['node1', 'node2']);
});

it.each([
  ['the service does not start', { START: 'two-online' }, /^address\./],
  ['no node takes over', { LEAVE: 'two-online' }, /no-takeover/],
  ['the service stays on its node', {}, /no-takeover/],
])('fails if %s', async (_, recorded, code) => {
  states = recorded;
  const { verdicts } = await run();
  expect(verdicts.at(-1)).toMatchObject({ status: 'failed', code: expect.stringMatching(code) });
  expectWorkIsBack();
});

it.each([
  [0, 'failed'],
  [10_000, 'unknown'],
])('reports an unserved client at a load of %i as %s', async (load, status) => {
  Object.assign(world, { load, isServed: false });
  expect((await run()).status).toBe(status);
});

it.each([
  ['START', 'failed', { exitCode: 1 }],
  ['START', 'unknown', { exitCode: null, reached: false }],
  ['LEAVE', 'failed', { exitCode: 1 }],
  ['LEAVE', 'unknown', { exitCode: null, reached: false }],
])('reports the script %s as %s after the result %j', async (name, status, result) => {
  const { respond } = memory;
  memory.respond = (machine, script) => ({
    ...respond(machine, script),
    ...(script.endsWith(name) && { ...result, stderr: 'node2 is not ready.' }),
  });
  const { verdicts } = await run();
  expect(verdicts.at(-1)).toMatchObject({ status, evidence: expect.stringMatching('not ready') });
});

it('names a resource that fails after each start, and does not wait for it', async () => {
  states = { START: 'restart-loop' };
  const startMs = world.timeMs;
  const { verdicts } = await run();
  expect(verdicts[0]?.status).toBe('failed');
  expect(verdicts[0]?.evidence).toMatch(/worker has failed \d+ times on node/);
  expect(world.timeMs - startMs).toBeLessThan(480_000);
});

it('ends within seconds if a failed start keeps the other node from taking over', async () => {
  world.sleepFactor = 1;
  states = { LEAVE: 'vip-start-failed' };
  let leaveMs = 0;
  memory.beforeCall = (call) => {
    if (call.endsWith('LEAVE')) leaveMs = world.timeMs;
  };
  const { verdicts } = await run();
  expect(verdicts.at(-1)?.evidence).toMatch(/^The start of vip failed.*no other node took it over/);
  expect(world.timeMs - leaveMs).toBeLessThan(10_000);
});

it('quotes the journal if a service does not start', async () => {
  const { respond } = memory;
  const stderr = 'Job for corosync.service failed because the control process exited.';
  memory.respond = (machine, script) => ({
    ...respond(machine, script),
    ...(script.includes('START') && { exitCode: 1, stderr }),
    ...(script.includes('journalctl --all') && { stdout: 'corosync[7]: parser error: line 9' }),
  });
  expect((await run()).verdicts[0]?.evidence).toBe(
    `The start of the cluster failed on node1. Exit code 1: ${stderr} The journal says: corosync[7]: parser error: line 9`,
  );
});

it('restores the lab after Ctrl-C', async () => {
  const stop = new AbortController();
  memory.beforeCall = (call) => call.endsWith('START') && stop.abort();
  await expect(run({}, stop.signal)).rejects.toMatchObject({ exitCode: 130 });
  expectWorkIsBack();
});

it.each([
  'after: power off node2',
  'after: start storage',
  'before: save failed-cold-start',
  'after: save failed-cold-start',
  'node1 is restored',
])('loses no work if halab is killed at "%s"', { tags: 'slow' }, async (point) => {
  world.isServed = false;
  let isKilled = false;
  memory.onCrashPoint = (reached) => {
    isKilled ||= reached === point;
    if (isKilled) throw new Error('killed');
  };
  await expect(run()).rejects.toThrow('killed');
  memory.onCrashPoint = () => {};
  await open();
  expectWorkIsBack();
});

it('keeps the newest work through an inspection that is repeated and suspended', async () => {
  world.isServed = false;
  expect((await run()).failure?.canInspect).toBe(true);
  memory.executedScripts.node1 = ['WORK', 'REPAIR'];
  await startInspection({ labName: 'test', emit, deps: memory.deps });
  await startInspection({ labName: 'test', emit, deps: memory.deps });
  await suspendLab({ labName: 'test', emit, deps: memory.deps });
  await openSession('test', emit, { deps: memory.deps });
  expect(memory.executedScripts.node1).toEqual(['WORK', 'START']);
  await expect(run()).rejects.toMatchObject({ exitCode: 2 });
  await endInspection({ labName: 'test', emit, deps: memory.deps });
  expectWorkIsBack(['WORK', 'REPAIR']);
});

it('has nothing to inspect after a pass', async () => {
  world.isServed = false;
  await run();
  world.isServed = true;
  await run();
  await expect(startInspection({ labName: 'test', emit, deps: memory.deps })).rejects.toMatchObject(
    { exitCode: 2 },
  );
});

it('names only the machine whose shutdown hung', async () => {
  const { respond } = memory;
  memory.respond = (machine, script) => {
    if (script.includes('poweroff') && machine !== 'node2') memory.power[machine] = 'off';
    return respond(machine, script);
  };
  const { passed, fault } = await run();
  expect(passed).toBe(true);
  expect(fault.match(/node\d|storage/g)).toEqual(['node2']);
});

it('keeps the journal excerpts for the live view until the next trial', async () => {
  const { respond } = memory;
  memory.respond = (machine, script) => ({
    ...respond(machine, script),
    ...(script.includes('journalctl --all --boot') && {
      stdout: machine === 'node1' ? 'ERROR' : '',
    }),
  });
  world.isServed = false;
  await run();
  expect(readStateSummary(memory.lab).failedColdStartLogs).toEqual([
    { machine: 'node1', text: 'ERROR' },
  ]);
  world.isServed = true;
  await run();
  expect(readStateSummary(memory.lab).failedColdStartLogs).toBeNull();
});
