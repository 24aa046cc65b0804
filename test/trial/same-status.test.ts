import '../support/shop-mocks.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createSession, type Session } from '../../src/app/course/session.ts';
import { runDrill } from '../../src/app/drills/run.ts';
import { gradeCluster } from '../../src/app/exams/grade.ts';
import { runFailoverTests } from '../../src/app/incidents/failover-tests.ts';
import { evaluateTrial } from '../../src/app/scenarios/results.ts';
import { measureTrial } from '../../src/app/scenarios/trial.ts';
import { checkSchema } from '../../src/checks/index.ts';
import { findWorst, type VerdictStatus } from '../../src/checks/verdict.ts';
import type { Criterion } from '../../src/course/model/exam.ts';
import type { Incident } from '../../src/course/model/incident.ts';
import type { ColdStartTrial, FaultDrill } from '../../src/course/model/lesson.ts';
import { loadScenario } from '../../src/course/scenario/load.ts';
import type { ScenarioStep } from '../../src/course/scenario/schema.ts';
import { readLab } from '../../src/lab/state/lab.ts';
import { readBaseline } from '../../src/trial/health.ts';
import { loadShopIncidents } from '../fixtures/shop.ts';
import { createInMemoryLab, type InMemoryLab } from '../support/in-memory-lab.ts';
import { world } from '../support/shop-mocks.ts';
import { type Flaws, simulatePair, VIP } from './simulated-pair.ts';

// Each of the five kinds of trial gets the same cluster, and must reach the same status.

let memory: InMemoryLab;
let session: Session;
let stop: AbortController;

beforeEach(() => {
  memory = createInMemoryLab({ machineCount: 3 });
  stop = new AbortController();
  const startedMs = Date.now();
  world.sleptMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
  vi.spyOn(Date, 'now').mockImplementation(() => startedMs + world.sleptMs);
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

const checks = [
  { address: { ip: VIP, on: 'one-node' } },
  { property: { name: 'stonith-enabled', is: false } },
  { command: { description: 'Kept', on: 'storage', run: 'has-data' }, proves: 'data-kept' },
].map((check) => checkSchema.parse(check));
const active = { address: VIP };
const getOptions = () => ({ emit: () => {}, signal: stop.signal });

const drill: FaultDrill = {
  ...{ id: 'drill', title: 'A drill', timeoutSeconds: 90, holdSeconds: null },
  fault: { kind: 'power-off', machine: 'node2', parameters: {} },
  // biome-ignore lint/suspicious/noThenProperty: the name in the lesson's file
  then: checks,
  after: checks,
};
const coldStart: ColdStartTrial = {
  ...{ id: 'cold-start', title: 'A cold start', start: [], leave: 'LEAVE' },
  after: checks,
  client: { ping: VIP, from: 'storage' },
  nodes: ['node1', 'node2'],
};

/** Each function cuts the power to the standby node2, or restarts it, and returns the status. */
const users = {
  drill: async () => (await runDrill(session, drill, getOptions())).status,
  'cold start': async () => (await runDrill(session, coldStart, getOptions())).status,
  async incident() {
    const shop = loadShopIncidents(1)[0] as Incident;
    const requirements = [{ id: 'works', refusal: 'It does not work.', checks }];
    const switchover = { leave: 'LEAVE', rejoin: 'REJOIN' };
    const cluster = { ...shop.cluster, active, requirements, switchover };
    const incident = { ...shop, cluster, crash: ['node2'], resolved: [] };
    return (await runFailoverTests(session, incident, getOptions())).status;
  },
  async exam() {
    const criterion = { id: 'works', checks, survivesCrash: ['node2'] } as unknown as Criterion;
    const results = await gradeCluster(session, [criterion], getOptions());
    return findWorst(Object.values(results))?.status ?? 'passed';
  },
  async scenario() {
    const example = loadScenario('keepalived');
    const client = { ...example.client, connections: ['new' as const], read: 'list' };
    const scenario = { ...example, client, clientMachine: 'storage' };
    const steps: ScenarioStep[] = [
      { fault: 'power-off', on: 'node2' },
      { revert: 'all' },
      { run: 'LEAVE', on: 'node1' },
    ];
    const trial = { id: 'custom', title: 'Custom', steps };
    const baseline = await readBaseline(session);
    const { measurements } = await measureTrial(
      session,
      { scenario, baseline },
      trial,
      getOptions(),
    );
    const run = { trial, measurements, round: 1, error: null, seconds: 1, inspectCommand: null };
    const { status } = evaluateTrial(run, scenario);
    return status === 'inconclusive' || status === 'error' ? 'unknown' : status;
  },
};
type User = keyof typeof users;
const userNames = Object.keys(users) as User[];

async function run(user: User, flaws: Flaws) {
  const { createShell, simulate, isDisturbed } = simulatePair(memory, flaws);
  world.simulate = simulate;
  world.getLoad = () => (flaws.isOverloaded && isDisturbed() ? 10_000 : 0);
  session = await createSession(memory.lab, () => {}, { ...memory.deps, createShell });
  return users[user]();
}

/** The last column lists the kinds of trial that cannot meet the failure. */
describe.each<[string, Flaws, VerdictStatus, User[]?]>([
  ['a correct cluster', {}, 'passed'],
  ['a correct cluster on an overloaded host', { isOverloaded: true }, 'passed'],
  ['a service that stops once the cluster has noticed', { stopsService: true }, 'failed'],
  [
    'a stopped service on an overloaded host',
    { stopsService: true, isOverloaded: true },
    'unknown',
  ],
  ['lost data on an overloaded host', { losesData: true, isOverloaded: true }, 'failed'],
  [
    'a wrong configuration on an overloaded host',
    { isMisconfigured: true, isOverloaded: true },
    'failed',
    ['scenario'],
  ],
  ['a resource that fails after each start', { restartsForever: true }, 'failed'],
  ['a node whose state cannot be read', { isUnreadable: true }, 'unknown'],
  ['a crashed node that gets power again', { regainsPower: true }, 'unknown', ['cold start']],
  ['a switchover script that fails', { failsToLeave: true }, 'failed', ['drill', 'exam']],
  // A drill cannot restore the learner's work in this case, so it ends with an error.
  ['a node that refuses SSH after its boot', { refusesSsh: true }, 'failed', ['drill']],
])('%s', (_, flaws, status, exempt = []) => {
  it.each(userNames.filter((user) => !exempt.includes(user)))(
    `is ${status} in the %s`,
    async (user) => {
      expect(await run(user, flaws)).toBe(status);
      expect(readLab('test').state.activeFaults).toEqual([]);
    },
  );
});

it('does not let a crash of the standby pass before the cluster has noticed it', async () => {
  expect(await run('exam', { stopsService: true, survivesRestart: true })).toBe('failed');
});

it('does not await the checks of a drill whose outage is over its limit', async () => {
  const outage = { ping: VIP, from: 'storage', maxSeconds: 20, minSeconds: 0 };
  const { createShell, simulate } = simulatePair(memory, { stopsService: true });
  world.simulate = simulate;
  session = await createSession(memory.lab, () => {}, { ...memory.deps, createShell });
  const { status } = await runDrill(
    session,
    { ...drill, outage, timeoutSeconds: 900 },
    getOptions(),
  );
  expect(status).toBe('failed');
  expect(world.sleptMs).toBeLessThan(900_000);
});

it.each(userNames)('does not wait for a restart loop to end in the %s', async (user) => {
  await run(user, { restartsForever: true });
  expect(world.sleptMs).toBeLessThan(120_000);
});

it.each(userNames.filter((user) => user !== 'drill'))(
  'ends within two seconds of Ctrl-C while the %s waits for a boot',
  async (user) => {
    let [attempts, abortedMs] = [0, 0];
    memory.beforeCall = (call) => {
      if (!call.startsWith('on node2') || !memory.calls.includes('start node2')) return;
      if (++attempts !== 3) return;
      abortedMs = world.sleptMs;
      stop.abort();
    };
    const flaws = { refusesSsh: true };
    await expect(run(user, flaws)).rejects.toMatchObject({ exitCode: 130 });
    expect(world.sleptMs - abortedMs).toBeLessThanOrEqual(2000);
  },
);
