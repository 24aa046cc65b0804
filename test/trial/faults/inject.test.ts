import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createSession, type Session } from '../../../src/app/course/session.ts';
import { type DrillResult, runDrill } from '../../../src/app/drills/run.ts';
import { runAndRecordDrill } from '../../../src/app/drills/run-and-record.ts';
import { describeActiveFaults } from '../../../src/app/lab/active-faults.ts';
import { openSession } from '../../../src/app/saved-work/open.ts';
import { checkSchema } from '../../../src/checks/index.ts';
import type { FaultDrill, Lesson } from '../../../src/course/model/lesson.ts';
import { readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { injectFault } from '../../../src/trial/faults/inject.ts';
import type { FaultParameters } from '../../../src/trial/faults/kind.ts';
import type { FaultName } from '../../../src/trial/faults/kinds/index.ts';
import { revertFault } from '../../../src/trial/faults/revert.ts';
import { powerOff } from '../../../src/trial/power.ts';
import { answerLogRead, formatSample } from '../../fixtures/client-log.ts';
import { recordedState } from '../../fixtures/load.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

// The real timer would start a halab process on the host.
vi.mock('../../../src/trial/faults/timer.ts', () => ({
  startExpiryTimer: () => ({ timer: null, timerStarted: null }),
}));

// The tests open hundreds of sessions, and each would check whether the course files have changed.
vi.mock('../../../src/app/course/course-cache.ts', async (original) => {
  const actual = await original<typeof import('../../../src/app/course/course-cache.ts')>();
  const cache = new Map<number, ReturnType<typeof actual.loadLabCourse>>();
  const loadLabCourse: typeof actual.loadLabCourse = (lab) => {
    const course = cache.get(lab.machines.length) ?? actual.loadLabCourse(lab);
    cache.set(lab.machines.length, course);
    return course;
  };
  return { ...actual, loadLabCourse };
});

// An in-memory lab needs no delays.
vi.mock('node:timers/promises', () => ({ setTimeout: async () => {} }));

let memory: InMemoryLab;
beforeEach(() => {
  memory = createInMemoryLab();
});
afterEach(() => memory.remove());

describe('two powered-off nodes', () => {
  it('are recovered independently, without the first waiting for the second', async () => {
    for (const node of ['node1', 'node2'])
      await injectFault(await session(), 'power-off', node, { emit: silent });
    const [first, second] = getActiveFaults();
    if (first === undefined || second === undefined) throw new Error('expected two active faults');
    memory.calls.length = 0;
    await revertFault(await session(), first, silent);
    expect(memory.calls.filter((call) => call.includes('node2'))).toEqual([]);
    await revertFault(await session(), second, silent);
    expect(getActiveFaults()).toEqual([]);
  });
});

const silent = (): void => {};
const getActiveFaults = () => readLab('test').state.activeFaults;

/** Creates a session whose observations show a cluster with a virtual IP on node1. */
async function session(): Promise<Session> {
  return {
    ...(await createSession(readLab('test'), silent, memory.deps)),
    async observe() {
      memory.beforeCall('observe');
      return recordedState('vip-started');
    },
    waitForIdle: async () => {},
  };
}

const isInjection = (call: string): boolean =>
  /^(power off|pause|plug node1 out)|deny node1|nft -f|pkill|systemctl stop "\$unit"|ip address del/.test(
    call,
  );

/**
 * Runs `work` repeatedly and simulates a kill at its first call to the lab, then at its second, and
 * so on until it completes. All calls after the kill fail. `after` plays the next halab process.
 * @returns The number of kills, and whether any run injected a fault.
 */
async function killAtEveryCall(
  work: () => Promise<unknown>,
  after: (deadline: number) => Promise<void>,
): Promise<{ kills: number; wasInjected: boolean }> {
  let wasInjected = false;
  for (let deadline = 1; ; deadline++) {
    let calls = 0;
    memory.beforeCall = (call) => {
      calls += 1;
      if (calls >= deadline) throw new Error('killed');
      if (!isInjection(call)) return;
      wasInjected = true;
      expect(getActiveFaults(), `the fault is saved before ${call}`).toHaveLength(1);
    };
    const wasKilled = await work().then(
      () => false,
      () => true,
    );
    memory.beforeCall = () => {};
    await after(deadline);
    if (!wasKilled) return { kills: deadline - 1, wasInjected };
  }
}

const openNow = (): Promise<Session> => openSession('test', silent, { deps: memory.deps });

describe.each([
  ['power-off', {}],
  ['hang', {}],
  ['unplug', {}],
  ['block', {}],
  ['kill-corosync', {}],
  ['stop-service', { unit: 'a.service' }],
] as const)('a process that is killed during the fault %s', (kind: FaultName, parameters) => {
  const inject = async () =>
    injectFault(await session(), kind, 'node1', { emit: silent, parameters });

  it('while injecting leaves either no fault or one that is reported and can be reverted', async () => {
    const { kills, wasInjected } = await killAtEveryCall(inject, async (deadline) => {
      const messages = describeActiveFaults(readLab('test').state, new Date());
      for (const message of messages) expect(message).toContain('halab --lab test fault --undo');
      const opened = await openNow();
      for (const fault of getActiveFaults())
        await revertFault({ ...opened, observe: (await session()).observe }, fault, silent);
      expect(getActiveFaults(), `after a kill at call ${deadline}`).toEqual([]);
      expect(memory.power.node1).toBe('running');
    });
    expect(kills).toBeGreaterThan(1);
    expect(wasInjected).toBe(true);
  });

  it('while reverting leaves the fault active until another process reverts it', async () => {
    let again = true;
    const { kills } = await killAtEveryCall(
      async () => {
        const { beforeCall: before } = memory;
        memory.beforeCall = () => {};
        if (again) await inject();
        memory.beforeCall = before;
        const [fault] = getActiveFaults();
        if (fault !== undefined) await revertFault(await session(), fault, silent);
      },
      async () => {
        again = getActiveFaults().length === 0;
      },
    );
    expect(kills).toBeGreaterThan(0);
    expect(getActiveFaults()).toEqual([]);
    expect(memory.power.node1).toBe('running');
  });
});

const address = { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' } };
const createDrill = (kind: FaultName, parameters: FaultParameters): FaultDrill => ({
  id: 'drill',
  title: 'A drill',
  fault: { kind, machine: '{{active}}', parameters },
  active: address,
  timeoutSeconds: 1,
  holdSeconds: null,
  // biome-ignore lint/suspicious/noThenProperty: the name in the lesson's file
  then: [],
  after: [],
});

/** Kills a drill at every possible call and checks that the next session recovers the lab. */
async function killDrillAtEveryCall(drill: FaultDrill): Promise<DrillResult | undefined> {
  let result: DrillResult | undefined;
  const { kills, wasInjected } = await killAtEveryCall(
    async () => {
      result = await runDrill(await session(), drill, { emit: silent });
    },
    async (deadline) => {
      await openNow();
      expect(getActiveFaults(), `after a kill at call ${deadline}`).toEqual([]);
      expect(memory.power.node1).toBe('running');
    },
  );
  expect(kills).toBeGreaterThan(3);
  expect(wasInjected).toBe(true);
  return result;
}

describe('a process that is killed during a drill', () => {
  beforeEach(() => {
    memory.remove();
    memory = createInMemoryLab({ machineCount: 3 });
  });

  it.each([
    ['power-off', {}],
    ['script', { description: 'It is denied', run: 'deny {{active}}', undo: 'allow {{active}}' }],
    ['stop-resource', { agent: address.agent, with: JSON.stringify(address.with) }],
    ['block', {}],
  ] as const)('leaves a %s fault that the next process reverts', async (kind, parameters) => {
    await killDrillAtEveryCall(createDrill(kind, parameters));
    if (kind === 'script') expect(memory.calls.join('\n')).toContain('allow node1');
  });

  it('leaves the repair scripts to the next process too', async () => {
    const repair = [
      { on: ['node1', 'node2'], run: 'give up' },
      { on: ['node2'], run: 'accept' },
    ];
    let repairCalls: string[] = [];
    await killAtEveryCall(
      async () => {
        memory.calls.length = 0;
        await runDrill(await session(), { ...createDrill('unplug', {}), repair }, { emit: silent });
      },
      async (deadline) => {
        await openNow();
        expect(getActiveFaults(), `after a kill at call ${deadline}`).toEqual([]);
        const { calls } = memory;
        repairCalls = calls.filter((call) => /give up|accept/.test(call));
        if (!calls.includes('plug node1 out')) return;
        expect(repairCalls.at(-1), `after a kill at call ${deadline}`).toContain('accept');
        expect(calls.indexOf('plug node1 in')).toBeLessThan(calls.indexOf(repairCalls[0] ?? ''));
      },
    );
    expect(repairCalls).toEqual([
      expect.stringMatching(/^on node1: set -e\nsince=.* - \d+\)\)\ngive up$/),
      expect.stringMatching(/^on node2: set -e\nsince=.* - \d+\)\)\ngive up$/),
      expect.stringMatching(/^on node2: set -e\nsince=.* - \d+\)\)\naccept$/),
    ]);
  });

  it('lets the next process restart the cluster on every node, in case of fencing', async () => {
    let injections = 0;
    await killAtEveryCall(
      async () => {
        memory.calls.length = 0;
        await runDrill(await session(), createDrill('unplug', {}), { emit: silent });
      },
      async (deadline) => {
        await openNow();
        expect(getActiveFaults(), `after a kill at call ${deadline}`).toEqual([]);
        if (!memory.calls.includes('plug node1 out')) return;
        injections += 1;
        for (const node of ['node1', 'node2'])
          expect(memory.calls.join('\n'), `after a kill at call ${deadline}`).toMatch(
            new RegExp(
              `on ${node}: .*\\n.*\\n\\) && systemctl start corosync.service pacemaker.service`,
            ),
          );
      },
    );
    expect(injections).toBeGreaterThan(2);
  });

  it('with an outage measurement leaves a fault that the next process reverts', async () => {
    memory.respond = simulateClient();
    const outage = {
      ping: '192.168.56.100',
      from: 'storage',
      maxSeconds: 60,
      minSeconds: 1,
    } as const;
    const result = await killDrillAtEveryCall({ ...createDrill('power-off', {}), outage });
    expect(result).toMatchObject({
      passed: true,
      outage: { client: 'storage', seconds: 2, recovered: true },
    });
    expect(memory.calls.filter((call) => call.includes('systemctl stop halab-client'))).not.toEqual(
      [],
    );
  });
});

it('detects a violated invariant during the outage', async () => {
  memory.remove();
  memory = createInMemoryLab({ machineCount: 3 });
  const respond = simulateClient();
  let isServed = true;
  memory.respond = (machine, script) => {
    const result = respond(machine, script);
    if (script.includes('offset_bytes')) isServed = !result.stdout.includes('failed');
    return result;
  };
  const labSession = await session();
  const observe = async () => (isServed ? labSession.observe() : recordedState('vip-on-node2'));
  const drill: FaultDrill = {
    ...createDrill('power-off', {}),
    outage: { ping: '192.168.56.100', from: 'storage', maxSeconds: 60, minSeconds: 1 },
    never: [checkSchema.parse({ address: { ip: '192.168.56.100', on: 'node2' } })],
  };
  const { verdicts } = await runDrill({ ...labSession, observe }, drill, { emit: silent });
  expect(verdicts).toMatchObject([
    { status: 'failed', evidence: expect.stringContaining('node2 has') },
  ]);
});

it('says whether a check ran during the fault or after the recovery', async () => {
  const checks = [checkSchema.parse({ address: { ip: '192.168.56.100', on: 'one-node' } })];
  // biome-ignore lint/suspicious/noThenProperty: the name in the lesson's file
  const drill = { ...createDrill('unplug', {}), then: checks, after: checks };
  const { verdicts } = await runDrill(await session(), drill, { emit: silent });
  expect(verdicts.map(({ expectation }) => expectation.split(':')[0])).toEqual([
    'During the fault',
    'After recovery',
  ]);
});

it("saves the timeline of a passed drill in the lesson's progress", async () => {
  memory.respond = simulateClient();
  memory.fixture = () => (memory.power.node2 === 'off' ? 'one-node-down' : 'vip-started');
  const outage = {
    ping: '192.168.56.100',
    from: 'storage',
    maxSeconds: 60,
    minSeconds: 1,
  } as const;
  const fault = { kind: 'power-off', machine: 'node2', parameters: {} } as const;
  const drill = { ...createDrill('power-off', {}), fault, outage };
  const labSession = await session();
  const [lesson] = labSession.course.lessons as [Lesson];
  const result = await runAndRecordDrill(
    { labName: 'test', emit: silent, deps: memory.deps },
    lesson,
    drill,
  );
  const { timeline } = labSession.progress().lessons[lesson.id]?.drills[drill.id] ?? {};
  expect(timeline?.intervals).toEqual(result.outage?.intervals);
  expect(timeline?.intervals[1]).toEqual({ answered: false, from: 0, until: 2, samples: 20 });
});

/**
 * Simulates a client whose pings get ten replies a second, except for two seconds after a node is
 * powered off. Each read of the log advances the time by one second.
 */
function simulateClient(): InMemoryLab['respond'] {
  const done = { reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 };
  let log = '';
  let now = 0;
  let lost = 0;
  return (_, script) => {
    if (script.includes('systemd-run') && script.includes('halab-client')) {
      log = '';
      now = 0;
      lost = 0;
    }
    if (!script.includes('offset_bytes')) return done;
    const isLost = Object.values(memory.power).includes('off') && lost < 2;
    if (isLost) lost += 1;
    for (let sample = now * 10 + 1; sample <= (now + 1) * 10; sample++)
      log += formatSample(sample / 10, !isLost, 0.1);
    now += 1;
    return { ...done, stdout: answerLogRead(script, log, now) ?? '' };
  };
}

describe('a fault whose injection fails', () => {
  it('is reverted immediately and reports the reason', async () => {
    memory.respond = (_, script) => ({
      ...{ reached: true, stdout: '', durationMs: 1 },
      ...(script.includes('pkill')
        ? { exitCode: 1, stderr: 'no such' }
        : { exitCode: 0, stderr: '' }),
    });
    await expect(
      injectFault(await session(), 'kill-execd', 'node1', { emit: silent }),
    ).rejects.toMatchObject({ reason: 'no such' });
    expect(getActiveFaults()).toEqual([]);
  });
});

it("injects no fault after Ctrl-C during a drill's first poll", async () => {
  const stop = new AbortController();
  const labSession = await session();
  const observe = () => {
    stop.abort();
    return labSession.observe();
  };
  await expect(
    runDrill({ ...labSession, observe }, createDrill('power-off', {}), {
      emit: silent,
      signal: stop.signal,
    }),
  ).rejects.toMatchObject({ exitCode: 130 });
  expect(memory.calls).not.toContain('power off node1');
});

it.each<[string, (labSession: Session) => Promise<unknown>]>([
  ['a drill', (labSession) => runDrill(labSession, createDrill('power-off', {}), { emit: silent })],
  ['a manual fault', (labSession) => injectFault(labSession, 'unplug', 'node1', { emit: silent })],
  ['the power cut of an incident or exam', (labSession) => powerOff(labSession, 'node1')],
])('flushes the root file system of every VM before %s', async (_, run) => {
  const labSession = await session();
  vi.spyOn(labSession.engine.agent, 'runAsRoot').mockImplementation(async (machine, script) => {
    memory.calls.push(`${machine}: ${script}`);
    return memory.respond(machine, script);
  });
  await run(labSession);
  expect(memory.calls.slice(0, memory.calls.findIndex(isInjection))).toEqual(
    expect.arrayContaining(['node1: sync -f /', 'node2: sync -f /']),
  );
});

describe('a drill in which a node stops Pacemaker after its own fencing', () => {
  const runWithJournal = async (journal: { exitCode: number; stdout: string }) => {
    const { respond } = memory;
    memory.respond = (machine, script) => ({
      ...respond(machine, script),
      ...(machine === 'node2' && script.includes('--identifier=pacemaker-controld') && journal),
    });
    return runDrill(await session(), createDrill('power-off', {}), { emit: silent });
  };

  const started = '[    4.100000] node2 pacemakerd[600]:  notice: Starting Pacemaker 3.0.0\n';
  const fenced =
    '[    6.812345] node2 pacemaker-controld[612]:  crit: We were allegedly just fenced by node1 for node1!\n';

  it('passes if the node was fenced without a reboot, as in fabric fencing', async () => {
    const stdout = fenced + started;
    expect(await runWithJournal({ exitCode: 0, stdout })).toMatchObject({ passed: true });
  });

  it('fails, although the recovery has started Pacemaker again', async () => {
    const stdout = started + fenced + started;
    expect(await runWithJournal({ exitCode: 0, stdout })).toMatchObject({
      passed: false,
      verdicts: [{ status: 'failed', code: 'rejoin.failed', data: { node: 'node2' } }],
    });
  });

  it('does not pass if a journal cannot be read', async () => {
    expect(await runWithJournal({ exitCode: 1, stdout: '' })).toMatchObject({
      passed: false,
      verdicts: [{ status: 'unknown' }],
    });
  });
});

describe('a drill whose client loses no request', () => {
  const runUntil = async (stateAfterFault: string, minSeconds: number) => {
    memory.remove();
    memory = createInMemoryLab({ machineCount: 3 });
    memory.respond = simulateClient();
    const observe = async () =>
      recordedState(getActiveFaults().length > 0 ? stateAfterFault : 'vip-started');
    const drill: FaultDrill = {
      ...createDrill('unplug', {}),
      active: { address: '192.168.56.100' },
      outage: { ping: '192.168.56.100', from: 'storage', maxSeconds: 0.3, minSeconds },
    };
    const { outage } = await runDrill({ ...(await session()), observe }, drill, { emit: silent });
    return outage?.verdict.code;
  };

  it.each([
    ['the service has moved', 'vip-on-node2'],
    ['Pacemaker has counted a failure', 'vip-failed'],
  ])('passes if %s', async (_, state) => {
    expect(await runUntil(state, 0)).toBe('outage.measured');
  });

  it('fails if the cluster has not reacted', async () => {
    expect(await runUntil('vip-started', 0)).toBe('outage.too-short');
  });

  it('fails if it requires an outage of some length', async () => {
    expect(await runUntil('vip-on-node2', 0.2)).toBe('outage.too-short');
  });
});

it('expects a recovery to be shorter with hardware acceleration', async () => {
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '1');
  const estimates: unknown[] = [];
  for (const accelerator of ['tcg', 'kvm'] as const) {
    updateLab(readLab('test'), { accelerator });
    await runDrill(await session(), createDrill('power-off', {}), {
      emit(event) {
        if (event.type === 'step-started' && event.step === 'recover')
          estimates.push(event.estimateSeconds);
      },
    });
  }
  expect(estimates).toEqual([60, 22]);
});
