import '../../support/shop-mocks.ts';
import './scenario-mocks.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runDemo } from '../../../src/app/scenarios/demo.ts';
import { createScenarioLab, type ScenarioLabOptions } from '../../../src/app/scenarios/lab.ts';
import { listBuiltInScenarios, loadScenario } from '../../../src/course/scenario/load.ts';
import { getLabDir, getRunDir, listLabNames, readLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import { onAbort } from '../../../src/util/interruption.ts';
import { getSeconds } from '../../../src/util/period.ts';
import { removeRunDir } from '../../../src/util/private-dir.ts';
import { answerLogRead, formatSample } from '../../fixtures/client-log.ts';
import { world } from '../../support/shop-mocks.ts';
import { createImageLab, type ImageLab } from '../images/in-memory-images.ts';

// The recorded states have the machines of the default course.
vi.mock('../../../src/course/scenario/load.ts', async (importOriginal) => {
  const original = await importOriginal<{ loadScenario: typeof loadScenario }>();
  const { defaultTopology: topology } = await import('../../../src/lab/state/topology.ts');
  return {
    ...original,
    loadScenario(source: string) {
      const scenario = original.loadScenario(source);
      const client = { ...scenario.client, connections: ['new'] };
      return { ...scenario, topology, client, clientMachine: 'storage' };
    },
  };
});

let imageLab: ImageLab;
let memory: ImageLab['memory'];
let takeoverSeconds: number;
let isSetupBroken: boolean;

/** Simulates a pair in which node1 serves the page some time after node2 has lost its power. */
function createSimulatedShell(shell: Shell): Shell {
  const watchers = new Map<string, (line: string) => void>();
  let [log, lastServed] = ['', 0];
  const advance = (): void => {
    const [now, isUp] = [Date.now() / 1000, memory.power.node2 === 'running'];
    if (isUp) lastServed = now;
    const isTakenOver = now - lastServed >= takeoverSeconds;
    log += formatSample(now, isUp || isTakenOver, 0.1);
    for (const [node, report] of watchers) report(node === 'node2' || isTakenOver ? 'yes' : 'no');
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
      if (isSetupBroken && script.includes('hacluster:haclient')) return { ...result, exitCode: 1 };
      if (script.includes('runtime_seconds')) log = '';
      if (script.includes('offset_bytes')) advance();
      return { ...result, stdout: answerLogRead(script, log, Date.now() / 1000) ?? result.stdout };
    },
  };
}

beforeEach(() => {
  imageLab = createImageLab({ machineCount: 3 });
  ({ memory } = imageLab);
  [takeoverSeconds, isSetupBroken] = [12, false];
  memory.fixture = () => (memory.power.node2 === 'off' ? 'one-node-down' : 'vip-on-node2');
  const startedMs = Date.now();
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
  vi.spyOn(Date, 'now').mockImplementation(() => startedMs + world.sleptMs);
});
afterEach(() => {
  vi.restoreAllMocks();
  removeRunDir(getRunDir(getLabDir('demo')));
  memory.remove();
});

function createOptions(overrides: Partial<ScenarioLabOptions> = {}): ScenarioLabOptions {
  const { handleDeps } = imageLab.context;
  return {
    ...imageLab.context,
    handleDeps: {
      ...handleDeps,
      createShell: (lab) => createSimulatedShell(handleDeps.createShell(lab)),
    },
    ...{ labName: 'demo', installMissing: false, rebuild: false },
    signal: new AbortController().signal,
    ...overrides,
  };
}

const run = (overrides?: Partial<ScenarioLabOptions>) =>
  runDemo(createOptions(overrides), (work) => work());

function expectNothingLeft(): void {
  expect(listLabNames()).toEqual(['test']);
  expect(new Set(Object.values(memory.power))).toEqual(new Set(['absent']));
}

it("measures the takeover, deletes its lab and leaves the learner's lab alone", async () => {
  const learnerState = readLab('test').state;
  const { status, nodes, outage } = await run();
  expect([status, nodes]).toEqual(['passed', ['node2', 'node1']]);
  expect(outage && getSeconds(outage)).toBeCloseTo(takeoverSeconds, -1);
  expectNothingLeft();
  expect(readLab('test').state).toEqual(learnerState);
});

it('starts a second run from the image', { tags: 'slow' }, async () => {
  await run();
  memory.calls.length = 0;
  expect((await run()).status).toBe('passed');
  expect(memory.calls.filter((call) => /^(vagrant|capture)/.test(call))).toEqual([]);
});

it('fails if the page does not return', async () => {
  takeoverSeconds = Number.POSITIVE_INFINITY;
  expect((await run()).status).toBe('failed');
  expectNothingLeft();
});

it('proves nothing if the node gets its power back', async () => {
  let cutAtMs = 0;
  memory.beforeCall = () => {
    if (memory.power.node2 === 'off' && world.sleptMs > cutAtMs + 6000)
      memory.power.node2 = 'running';
    else if (memory.power.node2 !== 'off') cutAtMs = world.sleptMs;
  };
  expect((await run()).status).toBe('unknown');
});

it('deletes the VMs of a set-up that has failed', async () => {
  isSetupBroken = true;
  await expect(run()).rejects.toThrow("The demo's cluster did not start.");
  expectNothingLeft();
});

it.each(['vagrant up', 'capture the VMs', 'restore the image', 'power off node2'])(
  'leaves nothing behind after Ctrl-C at "%s"',
  async (call) => {
    const controller = new AbortController();
    memory.beforeCall = (name) => name === call && controller.abort();
    await expect(run({ signal: controller.signal })).rejects.toMatchObject({ exitCode: 130 });
    expectNothingLeft();
  },
);

it('replaces the lab that a killed demo has left', { tags: 'slow' }, async () => {
  await createScenarioLab(loadScenario('scenarios/demo/demo.yaml'), 'demo', createOptions());
  memory.power.node2 = 'off';
  expect((await run()).status).toBe('passed');
  expectNothingLeft();
});

it("refuses to replace a learner's lab", async () => {
  await expect(run({ labName: 'test' })).rejects.toMatchObject({ exitCode: 2 });
  expect([listLabNames(), memory.calls]).toEqual([['test'], []]);
});

it('is not among the built-in scenarios', () => {
  expect(listBuiltInScenarios()).not.toContain('demo');
});
