import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type DrillResult, runDrill } from '../../../src/app/drills/run.ts';
import { takeDrill } from '../../../src/app/drills/take.ts';
import { openSession } from '../../../src/app/session/open.ts';
import { type Session, sessionOf, type Tools } from '../../../src/app/session/session.ts';
import { whatStands } from '../../../src/app/session/standing.ts';
import { checkSchema } from '../../../src/course/checks/index.ts';
import { asFarAsCan, beginFault } from '../../../src/course/faults/begin.ts';
import type { Parameters } from '../../../src/course/faults/kind.ts';
import type { FaultName } from '../../../src/course/faults/kinds/index.ts';
import { undoFault } from '../../../src/course/faults/undo.ts';
import type { Drill, Lesson } from '../../../src/course/lesson.ts';
import { readLab } from '../../../src/lab/lab.ts';
import { readPressure } from '../../../src/util/pressure.ts';
import { recordedState } from '../../fixtures/load.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';

// It would start a halab on this computer.
vi.mock('../../../src/course/faults/timer.ts', () => ({
  startTimer: () => ({ timer: null, timerStarted: null }),
}));

// The course is not what is tried here: hundreds of sessions begin, and each would look whether its files have changed.
vi.mock('../../../src/app/session/kept-course.ts', async (original) => {
  const kept = await original<typeof import('../../../src/app/session/kept-course.ts')>();
  const known = new Map<number, ReturnType<typeof kept.courseOf>>();
  const courseOf: typeof kept.courseOf = (lab) => {
    const course = known.get(lab.machines.length) ?? kept.courseOf(lab);
    known.set(lab.machines.length, course);
    return course;
  };
  return { ...kept, courseOf };
});

// A lab in memory needs no time.
vi.mock('node:timers/promises', () => ({ setTimeout: async () => {} }));

vi.mock('../../../src/util/pressure.ts', async (original) => ({
  ...(await original<object>()),
  readPressure: vi.fn(() => ({})),
}));

let memory: LabInMemory;
beforeEach(() => {
  memory = makeLabInMemory();
});
afterEach(() => memory.remove());

describe('unplugging a machine whose hypervisor cannot do it', () => {
  it('is refused before anything is recorded, asked or started', async () => {
    const tools: Tools = {
      ...memory.tools,
      providerOf: (lab) => ({ ...memory.tools.providerOf(lab), canUnplug: false }),
    };
    const session = await sessionOf(memory.lab, () => {}, tools);
    const options = { emit: () => {} };
    await expect(beginFault(session, 'unplug', 'node1', options)).rejects.toMatchObject({
      exitCode: 2,
      next: expect.stringContaining('halab fault block node1'),
    });
    expect(memory.asked).toEqual([]);
    expect(readLab('test').record.standing).toEqual([]);
  });

  it('is a blocked network in a drill: to the cluster that is the same', () => {
    expect(asFarAsCan({ canUnplug: false }, 'unplug')).toBe('block');
    expect(asFarAsCan({ canUnplug: true }, 'unplug')).toBe('unplug');
    expect(asFarAsCan({ canUnplug: false }, 'power-off')).toBe('power-off');
  });
});

describe('two nodes without power', () => {
  it('get it back one after the other: the first does not wait for the second', async () => {
    for (const node of ['node1', 'node2'])
      await beginFault(await session(), 'power-off', node, { emit: silent });
    const [first, second] = standing();
    if (first === undefined || second === undefined) throw new Error('two faults should stand');
    memory.asked.length = 0;
    await undoFault(await session(), first, silent);
    expect(memory.asked.filter((question) => question.includes('node2'))).toEqual([]);
    await undoFault(await session(), second, silent);
    expect(standing()).toEqual([]);
  });
});

const silent = (): void => {};
const standing = () => readLab('test').record.standing;

/** A session whose machines show a cluster with a virtual address on node1. */
async function session(): Promise<Session> {
  return {
    ...(await sessionOf(readLab('test'), silent, memory.tools)),
    async observe() {
      memory.before('observe');
      return recordedState('vip-started');
    },
    untilRest: async () => {},
  };
}

const isBreaking = (question: string): boolean =>
  /^(power off|pause|plug node1 out)|deny node1|nft -f|pkill|systemctl stop "\$unit"|ip address del/.test(
    question,
  );

/**
 * Does `work` again and again, and dies in it at the first question, at the second ...: whatever is asked after that is
 * asked by nobody. `after` is what comes next, with a halab that lives.
 * @returns at how many questions it died, and whether something was broken by any of them.
 */
async function dyingEverywhere(
  work: () => Promise<unknown>,
  after: (deadline: number) => Promise<void>,
): Promise<{ deaths: number; broken: boolean }> {
  let broken = false;
  for (let deadline = 1; ; deadline++) {
    let asked = 0;
    memory.before = (question) => {
      asked += 1;
      if (asked >= deadline) throw new Error('killed');
      if (!isBreaking(question)) return;
      broken = true;
      expect(standing(), `${question} is on record`).toHaveLength(1);
    };
    const died = await work().then(
      () => false,
      () => true,
    );
    memory.before = () => {};
    await after(deadline);
    if (!died) return { deaths: deadline - 1, broken };
  }
}

const openNow = (): Promise<Session> => openSession('test', silent, { tools: memory.tools });

describe.each([
  ['power-off', {}],
  ['hang', {}],
  ['unplug', {}],
  ['block', {}],
  ['kill-corosync', {}],
  ['stop-service', { unit: 'a.service' }],
] as const)('a halab that dies over the fault %s', (kind: FaultName, parameters) => {
  const begin = async () =>
    beginFault(await session(), kind, 'node1', { emit: silent, parameters });

  it('in its way in: it is on record, told, and can be undone; or nothing was broken', async () => {
    const { deaths, broken } = await dyingEverywhere(begin, async (deadline) => {
      const sentences = whatStands(readLab('test').record, new Date());
      for (const sentence of sentences) expect(sentence).toContain('halab fault --undo');
      const opened = await openNow();
      for (const fault of standing())
        await undoFault({ ...opened, observe: (await session()).observe }, fault, silent);
      expect(standing(), `after a death at question ${deadline}`).toEqual([]);
      expect(memory.power.node1).toBe('running');
    });
    expect(deaths).toBeGreaterThan(1);
    expect(broken).toBe(true);
  });

  it('in its way back: it stands until another halab has undone it', async () => {
    let again = true;
    const { deaths } = await dyingEverywhere(
      async () => {
        const { before } = memory;
        memory.before = () => {};
        if (again) await begin();
        memory.before = before;
        const [fault] = standing();
        if (fault !== undefined) await undoFault(await session(), fault, silent);
      },
      async () => {
        again = standing().length === 0;
      },
    );
    expect(deaths).toBeGreaterThan(0);
    expect(standing()).toEqual([]);
    expect(memory.power.node1).toBe('running');
  });
});

const address = { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' } };
const drillOf = (kind: FaultName, parameters: Parameters): Drill => ({
  id: 'drill',
  title: 'A drill',
  fault: { kind, machine: '{{active}}', parameters },
  active: address,
  within: 1,
  hold: null,
  // biome-ignore lint/suspicious/noThenProperty: the name in the lesson's file
  then: [],
  after: [],
});

/** Dies everywhere in a drill, in a lab of three machines; each time the next halab puts back what it left. */
async function dyingInDrill(drill: Drill): Promise<DrillResult | undefined> {
  let result: DrillResult | undefined;
  const { deaths, broken } = await dyingEverywhere(
    async () => {
      result = await runDrill(await session(), drill, { emit: silent });
    },
    async (deadline) => {
      await openNow();
      expect(standing(), `after a death at question ${deadline}`).toEqual([]);
      expect(memory.power.node1).toBe('running');
    },
  );
  expect(deaths).toBeGreaterThan(3);
  expect(broken).toBe(true);
  return result;
}

describe('a halab that dies in a drill', () => {
  beforeEach(() => {
    memory.remove();
    memory = makeLabInMemory({ machineCount: 3 });
  });

  it.each([
    ['power-off', {}],
    ['script', { what: 'It is denied', run: 'deny {{active}}', undo: 'allow {{active}}' }],
    ['stop-resource', { agent: address.agent, with: JSON.stringify(address.with) }],
    ['block', {}],
  ] as const)('of %s leaves what the next one puts back', async (kind, parameters) => {
    await dyingInDrill(drillOf(kind, parameters));
    if (kind === 'script') expect(memory.asked.join('\n')).toContain('allow node1');
  });

  it('and has more to do than to undo the fault leaves that to the next one too', async () => {
    const mend = [
      { on: ['node1', 'node2'], run: 'give up' },
      { on: ['node2'], run: 'accept' },
    ];
    let mended: string[] = [];
    await dyingEverywhere(
      async () => {
        memory.asked.length = 0;
        await runDrill(await session(), { ...drillOf('unplug', {}), mend }, { emit: silent });
      },
      async (deadline) => {
        await openNow();
        expect(standing(), `after a death at question ${deadline}`).toEqual([]);
        const { asked } = memory;
        mended = asked.filter((question) => /give up|accept/.test(question));
        if (!asked.includes('plug node1 out')) return;
        expect(mended.at(-1), `after a death at question ${deadline}`).toContain('accept');
        expect(asked.indexOf('plug node1 in')).toBeLessThan(asked.indexOf(mended[0] ?? ''));
      },
    );
    expect(mended).toEqual([
      expect.stringMatching(/^on node1: set -e\nsince=.* - \d+\)\)\ngive up$/),
      expect.stringMatching(/^on node2: set -e\nsince=.* - \d+\)\)\ngive up$/),
      expect.stringMatching(/^on node2: set -e\nsince=.* - \d+\)\)\naccept$/),
    ]);
  });

  it('leaves no node without its cluster that fencing has rebooted', async () => {
    let begun = 0;
    await dyingEverywhere(
      async () => {
        memory.asked.length = 0;
        await runDrill(await session(), drillOf('unplug', {}), { emit: silent });
      },
      async (deadline) => {
        await openNow();
        expect(standing(), `after a death at question ${deadline}`).toEqual([]);
        if (!memory.asked.includes('plug node1 out')) return;
        begun += 1;
        for (const node of ['node1', 'node2'])
          expect(memory.asked.join('\n'), `after a death at question ${deadline}`).toMatch(
            new RegExp(
              `on ${node}: .*\\n.*\\n\\) && systemctl start corosync.service pacemaker.service`,
            ),
          );
      },
    );
    expect(begun).toBeGreaterThan(2);
  });

  it('that measures an outage leaves what the next one puts back', async () => {
    memory.answer = client();
    const outage = { ping: '192.168.56.100', from: 'storage', below: 60, above: 1 } as const;
    const result = await dyingInDrill({ ...drillOf('power-off', {}), outage });
    expect(result).toMatchObject({
      passed: true,
      outage: { client: 'storage', seconds: 2, recovered: true },
    });
    expect(
      memory.asked.filter((question) => question.includes('systemctl stop halab-probe')),
    ).not.toEqual([]);
  });
});

it('a drill sees what must never be so also while the client has no answer', async () => {
  memory.remove();
  memory = makeLabInMemory({ machineCount: 3 });
  const answer = client();
  let isServed = true;
  memory.answer = (machine, script) => {
    const result = answer(machine, script);
    if (script.includes('cat /run/halab-probe'))
      isServed = !/no answer.*\nnow/.test(result?.stdout ?? '');
    return result;
  };
  const at = await session();
  const observe = async () => (isServed ? at.observe() : recordedState('vip-on-node2'));
  const drill: Drill = {
    ...drillOf('power-off', {}),
    outage: { ping: '192.168.56.100', from: 'storage', below: 60, above: 1 },
    never: [checkSchema.parse({ address: { ip: '192.168.56.100', on: 'node2' } })],
  };
  const { verdicts } = await runDrill({ ...at, observe }, drill, { emit: silent });
  expect(verdicts).toMatchObject([
    { passed: false, evidence: expect.stringContaining('node2 has') },
  ]);
});

it("a drill that has passed leaves its timeline in the lesson's record", async () => {
  memory.answer = client();
  const outage = { ping: '192.168.56.100', from: 'storage', below: 60, above: 1 } as const;
  const drill = { ...drillOf('power-off', {}), outage };
  const at = await session();
  const [lesson] = at.course.lessons as [Lesson];
  const result = await takeDrill(at, lesson, drill, { emit: silent });
  const { timeline } = at.progress().lessons[lesson.id]?.drills[drill.id] ?? {};
  expect(timeline?.row).toEqual(result.outage?.row);
  expect(timeline?.row[1]).toEqual({ answered: false, from: 0, until: 2, samples: 20 });
});

/** A client whose ping gets an answer ten times a second, but for the two seconds after node1 has lost its power; a second goes by between two looks. */
function client(): LabInMemory['answer'] {
  const done = { reached: true, exitCode: 0, stdout: '', stderr: '', milliseconds: 1 };
  let log = '';
  let now = 0;
  let lost = 0;
  return (_, script) => {
    if (script.includes('systemd-run') && script.includes('halab-probe')) {
      log = '';
      now = 0;
      lost = 0;
    }
    if (!script.includes('cat /run/halab-probe')) return done;
    const isLost = memory.power.node1 === 'off' && lost < 2;
    if (isLost) lost += 1;
    for (let sample = now * 10 + 1; sample <= (now + 1) * 10; sample++)
      log += isLost
        ? `[${sample / 10}] no answer yet for icmp_seq=${sample}\n`
        : `[${sample / 10}] 64 bytes from 192.168.56.100: icmp_seq=${sample} ttl=64 time=0.5 ms\n`;
    now += 1;
    return { ...done, stdout: `${log}now ${now}\n` };
  };
}

describe('a fault that does not work', () => {
  it('is undone at once, and says why', async () => {
    memory.answer = (_, script) => ({
      ...{ reached: true, stdout: '', milliseconds: 1 },
      ...(script.includes('pkill')
        ? { exitCode: 1, stderr: 'no such' }
        : { exitCode: 0, stderr: '' }),
    });
    await expect(
      beginFault(await session(), 'kill-execd', 'node1', { emit: silent }),
    ).rejects.toMatchObject({ reason: 'no such' });
    expect(standing()).toEqual([]);
  });
});

it('a drill breaks nothing after a Ctrl-C during its first look', async () => {
  const stop = new AbortController();
  const at = await session();
  const observe = () => {
    stop.abort();
    return at.observe();
  };
  await expect(
    runDrill({ ...at, observe }, drillOf('power-off', {}), { emit: silent, signal: stop.signal }),
  ).rejects.toMatchObject({ exitCode: 130 });
  expect(memory.asked).not.toContain('power off node1');
});

it.each(['off', 'running'])(
  'only a failed drill tells of the pressure while its node was %s',
  async (power) => {
    vi.mocked(readPressure).mockImplementation(() => ({
      cpu: memory.power.node1 === power ? 90 : 0,
    }));
    const drill = drillOf('power-off', {});
    const then = [checkSchema.parse({ hosts: { name: 'nobody', ip: '10.0.0.1', on: 'nodes' } })];
    expect(await runDrill(await session(), drill, { emit: silent })).toMatchObject({
      passed: true,
      overload: null,
    });
    expect(
      await runDrill(await session(), { ...drill, then, within: 0 }, { emit: silent }),
    ).toMatchObject({
      passed: false,
      overload: expect.stringContaining('90 % for a processor'),
    });
  },
);
