import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { realTools } from '../../../src/app/session/session.ts';
import { openStudy } from '../../../src/app/session/study.ts';
import { actionsOn } from '../../../src/cli/commands/lab-actions.ts';
import type { GuideActions } from '../../../src/cli/terminal/guide-actions.ts';
import type { Lesson } from '../../../src/course/lesson.ts';
import { changeLab, readLab, type StandingFault } from '../../../src/lab/lab.ts';
import { withLock } from '../../../src/lab/lock.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { Emit } from '../../../src/util/events.ts';
import { type LabInMemory, makeLabInMemory } from '../../support/in-memory-lab.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

// What commands do with a lab in which something stands.

vi.mock('../../../src/lab/bring-up.ts', () => ({ bringUp: async () => {} }));
vi.mock('../../../src/lab/host/examine.ts', async (original) => ({
  ...(await original<object>()),
  examine: async () => [],
}));
vi.mock('../../../src/cli/commands/ctrl-c.ts', () => ({
  interruption: () => ctrlC.signal,
  wasInterrupted: () => ctrlC.signal.aborted,
}));

let ctrlC: AbortController;
let halab: OwnHalab;
let memory: LabInMemory;
beforeEach(() => {
  ctrlC = new AbortController();
  halab = ownHalab();
  memory = makeLabInMemory({ provider: 'virtualbox' });
  memory.recorded = () => 'vip-started';
  Object.assign(realTools, memory.tools);
});
afterEach(() => {
  memory.remove();
  halab.remove();
});

const run = (...words: string[]) => halab.run('--lab', 'test', ...words);
const standing = () => readLab('test').record.standing;

function cutPower(machine: string, drill: string | null): void {
  const fault: StandingFault = {
    ...{ kind: 'power-off', machine, since: '2026-11-30T08:00:00.000Z', until: null },
    ...{ units: [], parameters: {}, timer: null, timerStarted: null, drill },
  };
  changeLab(memory.lab, { standing: [...standing(), fault] });
  memory.power[machine] = 'off';
}

/** A drill was killed, and its machine does not come back. */
function wedge(): void {
  cutPower('node1', 'power-cut');
  memory.before = (question) => {
    if (question === 'start node1') throw new HalabError('It does not start.');
  };
}

describe('the guide and the desk', () => {
  const { signal } = new AbortController();
  let actions: GuideActions;
  beforeEach(async () => {
    actions = actionsOn('test', await openStudy('test'));
  });
  const look = (emit: Emit = () => {}) =>
    actions.enterLesson(actions.course().lessons[0] as Lesson, signal, emit);

  it.each([
    ['running', 'running', 'up'],
    ['off', 'running', 'up'],
    ['off', 'off', 'down'],
  ] as const)(
    "call a lab with a drill's machine %s and the other %s: %s",
    async (node1, node2, state) => {
      wedge();
      Object.assign(memory.power, { node1, node2 });
      expect(await actions.lab()).toMatchObject({ state });
    },
  );

  it('bring machines up though a drill cannot be put back', async () => {
    wedge();
    await expect(actions.bringUp(() => {}, signal)).resolves.toBeUndefined();
  });

  it('mend what was killed since they last looked, try again, and say so', async () => {
    await look();
    wedge();
    memory.isPrepared = false;
    await expect(look()).rejects.toThrow('It does not start.');
    expect(memory.isPrepared).toBe(true);
    memory.before = () => {};
    const emit = vi.fn();
    await look(emit);
    expect(standing()).toEqual([]);
    expect(emit).toHaveBeenCalledWith(expect.objectContaining({ code: 'drill-cut-short' }));
  });

  it('look on while another halab drills', async () => {
    cutPower('node1', 'power-cut');
    await withLock('test', 'a drill', () => look());
    expect(memory.power.node1).toBe('off');
  });
});

it('one fault is undone though a drill cannot be put back', async () => {
  wedge();
  cutPower('node2', null);
  expect(await run('fault', '--undo', 'power-off', 'node2')).toMatchObject({ code: 0 });
  expect(standing()).toMatchObject([{ machine: 'node1' }]);
});

describe('what stands', () => {
  beforeEach(() => cutPower('node2', null));

  it.each(['lessons', 'learn', 'doctor', 'report'])('is said by halab %s', async (command) => {
    const file = command === 'report' ? [`${halab.programs}/a.tar.gz`] : [];
    expect((await run(command, ...file)).said).toContain('node2 was broken at');
  });

  it('leaves JSON as JSON', async () => {
    changeLab(readLab('test'), { complete: false });
    expect(JSON.parse((await run('lessons', '--json')).said)).toBeInstanceOf(Array);
    expect(JSON.parse((await run('doctor', '--json')).said).standing).toEqual(standing());
  });
});

describe('a provider that cannot list its machines', () => {
  it('is told by status, beside all else', async () => {
    const states = () => Promise.reject(new HalabError('No list.'));
    realTools.providerOf = (lab) => ({ ...memory.tools.providerOf(lab), states });
    expect(await run('status')).toEqual({
      code: 0,
      said: expect.stringMatching(/unknown.*Lesson:.*Problem: No list/),
    });
    expect(JSON.parse((await run('status', '--json')).said).problems).toEqual(['No list.']);
  });

  it('is told by report, which is written', async () => {
    expect(await run('report', `${halab.programs}/a.tar.gz`)).toEqual({
      code: 0,
      said: expect.stringMatching(/cannot be listed.*Written:/),
    });
  });
});

it.each([
  ['on node1', 'running'],
  ['power off node1', 'off'],
])('halab fault with a Ctrl-C at "%s" leaves the machine %s', async (moment, power) => {
  memory.before = (question) => {
    if (question.startsWith(moment)) ctrlC.abort();
  };
  expect(await run('fault', 'power-off', 'node1', '--json')).toMatchObject({ code: 130 });
  expect(memory.power.node1).toBe(power);
});
