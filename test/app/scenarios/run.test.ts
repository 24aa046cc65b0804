import '../../support/shop-mocks.ts';
import './scenario-mocks.ts';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as journals from '../../../src/app/scenarios/journals.ts';
import { startPlayground } from '../../../src/app/scenarios/lab.ts';
import { readReport } from '../../../src/app/scenarios/reports/files.ts';
import { getExitCode, type Report } from '../../../src/app/scenarios/reports/report.ts';
import { type RunOptions, runScenario } from '../../../src/app/scenarios/run.ts';
import * as trialRunner from '../../../src/app/scenarios/trial.ts';
import { REPORT_FILES } from '../../../src/course/scenario/files.ts';
import { loadScenario, type Scenario } from '../../../src/course/scenario/load.ts';
import { selectTrials } from '../../../src/course/scenario/plan.ts';
import type { ScenarioStep } from '../../../src/course/scenario/schema.ts';
import { listImages } from '../../../src/lab/image/store.ts';
import { getLabDir, getRunDir, labExists, readLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';
import { HalabError } from '../../../src/util/errors.ts';
import { onAbort } from '../../../src/util/interruption.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import { removeRunDir } from '../../../src/util/private-dir.ts';
import {
  answerLogRead,
  formatRecords,
  formatSample,
  isRecordRead,
} from '../../fixtures/client-log.ts';
import { unreachable } from '../../support/in-memory-lab.ts';
import { world } from '../../support/shop-mocks.ts';
import { createImageLab, type ImageLab } from '../images/in-memory-images.ts';

const example = loadScenario('keepalived');
const scenario: Scenario = {
  ...example,
  topology: defaultTopology,
  setup: [{ on: 'node1', run: 'set-up-the-cluster' }],
  client: { ...example.client, connections: ['new'], read: 'list' },
  clientMachine: 'storage',
};

let imageLab: ImageLab;
let memory: ImageLab['memory'];
let cluster: {
  takeoverSeconds: number;
  rejoins: boolean;
  lostWrites: number;
  failing?: string;
  controllerLog?: string;
  isAlwaysServed?: boolean;
  /** What the cluster does after a firewall has dropped its packets for `reactionSeconds`. */
  reaction?: 'split' | 'stop' | 'fail over' | 'fence' | 'send nothing';
  reactionSeconds?: number;
  /** For how many reads node2 lacks the first record. */
  laggingReads?: number;
  /** After how many reports node2 has a new boot ID. */
  resetsAfterReports?: number;
};

function fence(by: string, machine: string): void {
  memory.fenceEvents.push({ at: new Date(Date.now()).toISOString(), by, machine, action: 'off' });
}

/** Simulates a pair in which the standby takes over some time after the active node has stopped. */
function createSimulatedShell(shell: Shell): Shell {
  const watchers = new Map<string, (line: string) => void>();
  let [log, active, downSeconds, hasFailed] = ['', 'node1', 0, false];
  let blockedMs: number | null = null;
  const advance = (): void => {
    const hasNoticed =
      Date.now() - (blockedMs ?? Infinity) >= (cluster.reactionSeconds ?? 0) * 1000;
    const reaction = hasNoticed && cluster.reaction;
    if (reaction === 'fail over') active = 'node2';
    if (reaction === 'fence' && memory.fenceEvents.length < 2) fence('node2', 'node1');
    downSeconds = memory.power[active] === 'running' ? 0 : downSeconds + 2;
    hasFailed ||= downSeconds > 0;
    if (downSeconds >= cluster.takeoverSeconds)
      [active, downSeconds] = [active === 'node1' ? 'node2' : 'node1', -1];
    const isServed = downSeconds === 0 && cluster.failing !== 'client' && reaction !== 'stop';
    log += formatSample(Date.now() / 1000, isServed || cluster.isAlwaysServed === true, 0.5);
    const hasReset = log.split('\n').length > (cluster.resetsAfterReports ?? Infinity);
    for (const [node, report] of watchers) {
      const answer = node === active || reaction === 'split' ? 'yes' : 'no';
      if (memory.power[node] !== 'paused') report(`${answer} ${node === 'node2' && hasReset}`);
    }
  };
  const readRecords = (script: string): string => {
    const isLagging = hasFailed && script.includes("server='node2'") && !!cluster.laggingReads;
    if (isLagging) cluster.laggingReads = (cluster.laggingReads ?? 0) - 1;
    return formatRecords(log, hasFailed ? cluster.lostWrites + Number(isLagging) : 0);
  };
  const hasScriptFailed = (script: string): boolean => {
    if (isRecordRead(script)) return hasFailed && !cluster.rejoins && cluster.failing === 'read';
    if (script.includes('packets [1-9]')) return cluster.reaction === 'send nothing';
    return cluster.failing !== undefined && script.endsWith(cluster.failing);
  };
  const getOutput = (script: string): string => {
    if (script.includes('runtime_seconds')) [log, active, hasFailed] = ['', 'node1', false];
    if (script.includes('nft -f -')) blockedMs = Date.now();
    if (script.includes('nft delete')) blockedMs = null;
    if (script.endsWith('repair-the-cluster')) cluster.rejoins = true;
    if (script.endsWith('move-the-service')) {
      active = active === 'node1' ? 'node2' : 'node1';
      world.sleptMs += 1000;
    }
    if (script.startsWith('dpkg-query')) return 'keepalived\t1:2.3.3-1\n';
    if (script.includes('--identifier=pacemaker-controld')) return cluster.controllerLog ?? '';
    if (script.includes('journalctl --since')) return '\u001b[31mEntering FAULT STATE\n';
    if (script.includes('offset_bytes')) advance();
    if (isRecordRead(script)) return readRecords(script);
    if (script.includes('is-replicating') && cluster.failing === 'healthy') return 'It lags.';
    if (script.includes('healthy=') && hasFailed && !cluster.rejoins)
      return 'keepalived is <b>inactive</b>.';
    return answerLogRead(script, log, Date.now() / 1000) ?? '';
  };
  return {
    async runAsRoot(machine, script, { onLine, signal } = {}) {
      if (onLine && signal && memory.power[machine] !== 'off') {
        await new Promise<void>((end) => {
          watchers.set(machine, (line) => (memory.power[machine] === 'off' ? end() : onLine(line)));
          onAbort(signal, end);
        });
        watchers.delete(machine);
      }
      const result = await shell.runAsRoot(machine, script);
      if (hasScriptFailed(script)) return { ...result, exitCode: 1 };
      return { ...result, stdout: result.stdout || getOutput(script) };
    },
  };
}

beforeEach(() => {
  imageLab = createImageLab({ machineCount: 3 });
  ({ memory } = imageLab);
  cluster = { takeoverSeconds: 4, rejoins: true, lostWrites: 0 };
  world.getLoad = () => 0;
  memory.fixture = () => 'bare';
  const startedMs = Date.now();
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
  vi.spyOn(Date, 'now').mockImplementation(() => startedMs + world.sleptMs);
});
afterEach(() => {
  vi.restoreAllMocks();
  for (const name of ['scenario', 'playground', 'repeat']) removeRunDir(getRunDir(getLabDir(name)));
  memory.remove();
});

const getOutputDir = (): string => join(getHalabHome(), 'results');
const readOutput = (name: string): string => readFileSync(join(getOutputDir(), name), 'utf8');

function createOptions(ids: string[], overrides: Partial<RunOptions> = {}): RunOptions {
  const { handleDeps } = imageLab.context;
  return {
    ...imageLab.context,
    handleDeps: {
      ...handleDeps,
      createShell: (lab) => createSimulatedShell(handleDeps.createShell(lab)),
    },
    ...{ labName: 'scenario', installMissing: false, rebuild: false, repeat: 1, keep: true },
    signal: new AbortController().signal,
    trials: selectTrials(scenario.trials, { trial: ids }),
    command: 'halab scenario run keepalived',
    outputDir: getOutputDir(),
    ...overrides,
  };
}

const run = (ids: string[], overrides?: Partial<RunOptions>) =>
  runScenario(scenario, createOptions(ids, overrides));
const countCalls = (text: string): number =>
  memory.calls.filter((call) => call.includes(text)).length;
/** Leaves out the power cut with which each command checks its client. */
const countPowerCuts = (commandCount = 1): number => countCalls('power off node1') - commandCount;
const summarize = (report: Report | null) =>
  report?.results.map(({ trial, status, findings }) =>
    [trial.id, status, ...findings.map(({ kind }) => kind)].join(' '),
  );

it('passes a working pair, follows the active node, and deletes the lab', async () => {
  const report = await run(['control', 'power-off-twice', 'power-failure']);
  expect(summarize(report)).toEqual([
    'control passed',
    'power-off-twice passed',
    'power-failure passed',
  ]);
  expect(memory.calls.filter((call) => /^(power off|start) /.test(call))).toEqual([
    ...['power off node1', 'power off node2'],
    ...['power off node1', 'start node1', 'power off node2', 'start node2'],
    ...['power off node1', 'power off node2', 'start node2', 'start node1'],
  ]);
  expect(report.results[1]?.measurements?.outages).toHaveLength(2);
  expect([getExitCode(report), labExists('scenario')]).toEqual([0, false]);
});

const runSteps = (steps: ScenarioStep[], others: Partial<Scenario> = {}) => {
  const trials = [{ id: 'custom', title: 'Custom', steps }];
  return runScenario({ ...scenario, ...others, trials }, createOptions([], { trials }));
};
const listEvents = ({ results }: Report) =>
  results[0]?.measurements?.events.map(({ text }) => text);

it('runs no trial if the client is served while all nodes are off', async () => {
  cluster.isAlwaysServed = true;
  const message = 'The client is served although all nodes are off, so no trial can fail.';
  await expect(run(['power-failure'])).rejects.toMatchObject({ exitCode: 3, message });
  expect(summarize(readReport(getOutputDir()))).toEqual([]);
  expect(readOutput('junit.xml')).toContain(`<failure message="${message}`);
});

const staleStandby: ScenarioStep[] = [
  { fault: 'block-replication', on: 'active' },
  { fault: 'power-off', on: 'first-active', mayStop: true },
];

it('holds a fault beyond holdSeconds, until the cluster splits', { tags: 'slow' }, async () => {
  Object.assign(cluster, { reaction: 'split', reactionSeconds: 32 });
  const timing = { holdSeconds: 30, expect: { ...scenario.expect, maxOutageSeconds: 75 } };
  expect(summarize(await runSteps(staleStandby.slice(0, 1), timing))).toEqual([
    'custom failed two-active',
  ]);
});

it.each([
  [{ takeoverSeconds: 999 }, 'custom passed'],
  [{ reaction: 'stop' }, 'custom failed outage'],
])(
  'lets only the second fault stop a cluster with %o',
  { tags: 'slow' },
  async (flaw, expected) => {
    Object.assign(cluster, flaw);
    expect(summarize(await runSteps(staleStandby))).toEqual([expected]);
  },
);

it('powers off the node that was active first, even after a failover', async () => {
  cluster.reaction = 'fail over';
  expect(listEvents(await runSteps(staleStandby))).toEqual([
    'block-replication on node1',
    'power-off on node1',
    'end of the fault on node1',
  ]);
});

it('reports an error if a rule has dropped no packet, and ends the fault', async () => {
  cluster.reaction = 'send nothing';
  expect(summarize(await runSteps(staleStandby))).toEqual(['custom error']);
  expect(readOutput('summary.md')).toContain('"block-replication" on node1 has had no effect');
  expect([countPowerCuts(), countCalls('nft delete')]).toEqual([0, 1]);
});

it('ends the fault of a node that the fence device is just rebooting', async () => {
  let offAtMs: number | null = null;
  memory.beforeCall = (call) => {
    if (!call.includes('reboot-me')) return;
    offAtMs = Date.now();
    Object.defineProperty(memory.power, 'node2', {
      get: () => (Date.now() - (offAtMs ?? 0) < 2000 ? 'off' : 'running'),
      set: () => {},
    });
  };
  await runSteps([
    { fault: 'partition', on: 'node2', seconds: 0 },
    { run: 'reboot-me', on: 'node1', seconds: 0 },
  ]);
  expect([offAtMs, countCalls('nft delete')]).toEqual([expect.any(Number), 1]);
});

it('builds its image from the solutions of lessons', { tags: 'slow' }, async () => {
  const { from, topology } = loadScenario('drbd-web');
  const lessons = from && { ...from, lessons: ['node-setup'] };
  memory.beforeCall = (call) => {
    if (call.includes('/etc/hosts')) throw new HalabError('The solution has begun.');
  };
  await expect(runSteps([], { from: lessons, topology })).rejects.toThrow(
    'The solution has begun.',
  );
});

it('reports the second fencing after one fault', { tags: 'slow' }, async () => {
  cluster.reaction = 'fence';
  const { results } = await runSteps([{ fault: 'partition', on: 'active' }]);
  expect(results[0]?.findings).toMatchObject([
    { kind: 'fencing', message: expect.stringMatching(/: node2 turned node1 off at [\d.]+ s\.$/) },
  ]);
});

it.each([
  ['move-the-service', 'custom passed'],
  ['true', 'custom error'],
])('evaluates the switchover "%s" as "%s"', { tags: 'slow' }, async (command, expected) => {
  const move: ScenarioStep = { run: command, on: 'active', movesService: true };
  expect(summarize(await runSteps([move, { revert: 'all' }, move]))).toEqual([expected]);
});

it.each([
  [2, 'custom passed'],
  [999, 'custom failed inconsistent-data'],
])('evaluates a server that lags for %i reads', { tags: 'slow' }, async (reads, expected) => {
  cluster.laggingReads = reads;
  const client = { ...scenario.client, read: 'list $server', servers: ['node1', 'node2'] };
  const report = await runSteps([{ fault: 'power-off', on: 'active' }], { client });
  expect(summarize(report)).toEqual([expected]);
  expect(JSON.stringify(imageLab.events)).toContain('Waiting for the servers to catch up.');
});

it.each([
  ['no repair', [], 'custom error no-recovery'],
  ['a repair', [{ on: 'node1', run: 'repair-the-cluster' }], 'custom known limit no-recovery'],
  ['a repair that cannot run', [{ on: 'node1', run: 'hang-up' }], 'custom error no-recovery'],
])(
  'evaluates an accepted stop that hides the records, with %s',
  { tags: 'slow' },
  async (_, repair, expected) => {
    Object.assign(cluster, { rejoins: false, failing: 'read' });
    const { respond } = memory;
    memory.respond = (machine, script) =>
      script.endsWith('hang-up') ? unreachable : respond(machine, script);
    const report = await runSteps([{ fault: 'power-off', on: 'active' }], {
      repair,
      limits: [{ trials: ['custom'], findings: ['no-recovery'], reason: 'It needs help.' }],
      expect: { ...scenario.expect, maxRecoverySeconds: 30 },
    });
    expect(summarize(report)).toEqual([expected]);
  },
);

it('forgets unread records when the user has added a repair', { tags: 'slow' }, async () => {
  Object.assign(cluster, { rejoins: false, failing: 'read' });
  const steps: ScenarioStep[] = [{ fault: 'power-off', on: 'active' }];
  const others: Partial<Scenario> = {
    limits: [{ trials: ['custom'], findings: ['no-recovery'], reason: 'It needs help.' }],
    expect: { ...scenario.expect, maxRecoverySeconds: 30 },
  };
  expect(getExitCode(await runSteps(steps, others))).toBe(3);
  const repair = [{ on: 'node1', run: 'repair-the-cluster' }];
  expect(getExitCode(await runSteps(steps, { ...others, repair }))).toBe(0);
});

it('reports a node that has reset itself without a fault', async () => {
  cluster.resetsAfterReports = 20;
  const { results } = await run(['control']);
  expect(results[0]?.findings).toMatchObject([
    { kind: 'fencing', message: expect.stringContaining('node2 reset itself, and was back at') },
  ]);
});

it('expands the variables of a machine in the set-up and in a step', async () => {
  const setup = [{ on: 'nodes', run: 'join {{ip}}' }];
  await runSteps([{ run: 'leave {{hostname}} {{ip}}', on: 'standby', seconds: 0 }], { setup });
  const commands = ['join 192.168.56.11', 'join 192.168.56.12', 'leave node2 192.168.56.12'];
  expect(commands.map(countCalls)).toEqual([1, 1, 1]);
});

it('prefers a standby node without a fault, except in a revert', async () => {
  // The client runs on the third node, and would lose power with it.
  vi.spyOn(trialRunner, 'verifyClientFails').mockResolvedValue(undefined);
  const machines = defaultTopology.machines.map((spec) => ({ ...spec, role: 'node' as const }));
  const report = await runSteps(
    [{ fault: 'power-off', on: 'active' }, { run: 'date', on: 'standby' }, { revert: 'standby' }],
    { topology: { ...defaultTopology, machines } },
  );
  expect(listEvents(report)).toEqual([
    'power-off on node1',
    'command of step 2 on storage',
    'end of the fault on node1',
  ]);
});

it("runs a step's command, but keeps it out of the reports", async () => {
  const report = await runSteps([{ run: 'mysql -phunter2', on: 'active' }]);
  expect(countCalls('hunter2')).toBe(1);
  for (const text of [JSON.stringify(report), ...REPORT_FILES.map(readOutput)])
    expect(text).not.toContain('hunter2');
});

it('reports an error if a step reverts a machine that has no fault', async () => {
  const report = await runSteps([{ fault: 'power-off', on: 'active' }, { revert: 'active' }]);
  expect(summarize(report)).toEqual(['custom error']);
  expect(readOutput('summary.md')).toContain('found no fault on node2');
});

it('injects no fault while "healthy" fails after a restore', async () => {
  const options = createOptions(['control', 'power-off-active']);
  memory.beforeCall = () => {
    if (readReport(getOutputDir())?.results.length === 1) cluster.failing = 'healthy';
  };
  const report = await runScenario({ ...scenario, healthy: 'is-replicating' }, options);
  expect(summarize(report)).toEqual(['control passed', 'power-off-active error']);
  expect(countPowerCuts()).toBe(0);
});

it('keeps the journals of a failed trial, even without its VMs', { tags: 'slow' }, async () => {
  cluster.rejoins = false;
  await run(['power-off-active'], { keep: false });
  expect(readOutput('journals/power-off-active/node2.log')).toBe('Entering FAULT STATE\n');
  expect(labExists('scenario')).toBe(false);
});

it('keeps a failure, its requests, its journals and its VMs if a repeat passes', async () => {
  cluster.lostWrites = 2;
  await run(['power-off-active']);
  cluster.lostWrites = 0;
  const report = await run(['power-off-active'], { labName: 'repeat', keep: false });
  expect(summarize(report)).toEqual([
    'power-off-active failed lost-writes',
    'power-off-active passed',
  ]);
  expect(getExitCode(report)).toBe(1);
  expect(readOutput('summary.md')).toContain('| power-off-active | failed in 1 of 2 |');
  expect(readOutput('summary.md')).toContain('checkpoint restore trial-power-off-active');
  expect(['scenario', 'repeat'].map(labExists)).toEqual([true, false]);
  expect(readdirSync(join(getOutputDir(), 'journals'))).toEqual(['power-off-active']);
  expect(readOutput('journals/power-off-active/node1.log')).toBe('Entering FAULT STATE\n');
  expect(readOutput('journals/power-off-active/requests.txt')).toMatch(
    /^# end of the request .*\n(\S+ LOST \d{13} new\n){2}(.+\n)*\S+ failed \d{13} new refused\n/,
  );
  expect(readOutput('journals/power-off-active/requests.txt')).toMatch(
    /^\S+ --- power-off on node1$/m,
  );
});

it('drops the results of an image that another command has rebuilt', { tags: 'slow' }, async () => {
  await run(['pause-active']);
  await startPlayground(scenario, createOptions([], { labName: 'playground', rebuild: true }));
  const report = await run(['control']);
  expect(summarize(report)).toEqual(['control passed']);
  expect(report.image?.packages).toEqual(['keepalived=1:2.3.3-1']);
});

it('names the cause if a node has not recovered because it booted too fast', {
  tags: 'slow',
}, async () => {
  cluster.rejoins = false;
  cluster.controllerLog = `[    4.100000] node1 pacemakerd[600]:  notice: Starting Pacemaker 3.0.0
[    6.812345] node1 pacemaker-controld[612]:  crit: We were allegedly just fenced by node2 for node2!`;
  const { results } = await run(['power-off-active']);
  expect(results[0]?.findings).toMatchObject([
    { kind: 'no-recovery', message: expect.stringMatching(/node1 stopped Pacemaker.*Delay/) },
  ]);
});

it('records which links must stay unplugged, until just before it plugs them in', async () => {
  const unplugged: Record<string, unknown> = {};
  memory.beforeCall = (call) => {
    if (call.startsWith('plug node1'))
      unplugged[call] = readLab('scenario').state.activeFaults.flatMap(
        ({ unpluggedDevices }) => unpluggedDevices,
      );
  };
  await runSteps([{ fault: 'unplug', on: 'active' }]);
  expect(Object.values(unplugged)).toEqual([['eth1'], []]);
});

it('keeps the result of a trial if saving its journals fails', async () => {
  vi.spyOn(journals, 'saveJournals').mockRejectedValue(new HalabError('The disk is full.'));
  await expect(run(['control'])).rejects.toThrow('The disk is full.');
  expect(summarize(readReport(getOutputDir()))).toEqual(['control passed']);
});

it('is inconclusive if the host is overloaded only during a failed recovery', {
  tags: 'slow',
}, async () => {
  cluster.rejoins = false;
  world.getLoad = () => (countCalls('start node1') > 0 ? 10_000 : 0);
  expect(summarize(await run(['power-off-active']))).toEqual([
    'power-off-active inconclusive no-recovery',
  ]);
  expect([...memory.checkpoints.keys()]).toEqual(['trial-power-off-active']);
});

it.each([
  [{ takeoverSeconds: 999 }, 'outage'],
  [{ rejoins: false }, 'no-recovery'],
  [{ lostWrites: 2 }, 'lost-writes'],
])('fails a cluster with %o, repairs nothing, and keeps its VMs', async (flaw, kind) => {
  Object.assign(cluster, flaw);
  const report = await run(['power-off-active']);
  expect(summarize(report)).toEqual([`power-off-active failed ${kind}`]);
  expect([getExitCode(report), countCalls('systemctl start')]).toEqual([1, 0]);
  expect([...memory.checkpoints.keys()]).toEqual(['trial-power-off-active']);
  expect(Object.values(memory.power)).toEqual(['off', 'off', 'off']);
  for (const name of ['junit.xml', 'summary.md', 'report.html']) {
    expect(readOutput(name)).toContain('halab scenario run keepalived --trial power-off-active');
    expect(readOutput(name)).not.toContain('<b>inactive');
  }
});

it('repeats the set-up only after a change or on request', { tags: 'slow' }, async () => {
  await run(['control']);
  await run(['control']);
  expect(countCalls('set-up-the-cluster')).toBe(1);
  await run(['control'], { rebuild: true });
  await runScenario(
    { ...scenario, setup: [{ on: 'node2', run: 'set-up-the-cluster' }] },
    createOptions(['control']),
  );
  expect([countCalls('set-up-the-cluster'), countCalls('vagrant up')]).toEqual([3, 1]);
});

it('keeps the finished trials after Ctrl-C, and continues with the others', async () => {
  const ids = ['power-off-active', 'pause-active'];
  const controller = new AbortController();
  memory.beforeCall = (call) => call === 'pause node1' && controller.abort();
  await expect(run(ids, { signal: controller.signal })).rejects.toMatchObject({ exitCode: 130 });
  expect(summarize(readReport(getOutputDir()))).toEqual(['power-off-active passed']);
  expect(labExists('scenario')).toBe(false);
  expect((await run(ids)).results).toHaveLength(2);
  expect(countPowerCuts(2)).toBe(1);
});

it('keeps the results of other trials until the conditions change', { tags: 'slow' }, async () => {
  await run(['pause-active']);
  expect((await run(['control'], { repeat: 2 })).results).toHaveLength(3);
  const changed = await runScenario({ ...scenario, holdSeconds: 9 }, createOptions(['control']));
  expect(summarize(changed)).toEqual(['control passed']);
});

it.each([
  ['set-up-the-cluster', 'Set-up step 1 failed on node1'],
  ['client', 'The scenario does not work'],
])('reports an error and caches nothing if "%s" fails', async (failing, message) => {
  cluster.failing = failing;
  await expect(run(['control'])).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringContaining(message),
  });
  expect(readOutput('junit.xml')).toContain(`<failure message="${message}`);
  expect(listImages().map(({ manifest }) => manifest.start)).toEqual([null]);
  expect(memory.power.node1).toBe('running');
});

it('replaces neither the lab of a course nor a playground', async () => {
  await startPlayground(scenario, createOptions([], { labName: 'playground' }));
  for (const labName of ['test', 'playground']) {
    await expect(run(['control'], { labName })).rejects.toThrow('which it did not create');
    expect(labExists(labName)).toBe(true);
  }
});
