import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLabActions } from '../../../src/app/actions/create-lab-actions.ts';
import type { LabActions } from '../../../src/app/actions/lab-actions.ts';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { defaultHandleDeps } from '../../../src/app/lab/handle.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import { type ActiveFault, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { HalabError } from '../../../src/util/errors.ts';
import type { Emit } from '../../../src/util/events.ts';
import { withLock } from '../../../src/util/lock.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

// Tests how commands behave in a lab with active faults or an interrupted drill.

vi.mock('../../../src/lab/lifecycle/bring-up.ts', () => ({ bringUp: async () => {} }));
vi.mock('../../../src/lab/host/check-host.ts', async (original) => ({
  ...(await original<object>()),
  checkHost: async () => [],
}));
vi.mock('../../../src/cli/interrupt.ts', () => ({
  createInterruptSignal: () => ctrlC.signal,
  wasInterrupted: () => ctrlC.signal.aborted,
}));

let ctrlC: AbortController;
let halab: IsolatedHalab;
let inMemoryLab: InMemoryLab;
beforeEach(() => {
  ctrlC = new AbortController();
  halab = createIsolatedHalab();
  inMemoryLab = createInMemoryLab();
  inMemoryLab.fixture = () => 'vip-started';
  Object.assign(defaultHandleDeps, inMemoryLab.deps);
});
afterEach(() => {
  inMemoryLab.remove();
  halab.remove();
});

const run = (...args: string[]) => halab.run('--lab', 'test', ...args);
const readActiveFaults = () => readLab('test').state.activeFaults;

function cutPower(machine: string, drill: string | null): void {
  const fault: ActiveFault = {
    ...{ kind: 'power-off', machine, since: '2026-11-30T08:00:00.000Z', until: null },
    ...{ units: [], parameters: {}, timer: null, timerStarted: null, drill },
  };
  updateLab(inMemoryLab.lab, { activeFaults: [...readActiveFaults(), fault] });
  inMemoryLab.power[machine] = 'off';
}

/** Simulates a killed drill whose machine fails to start again. */
function simulateStuckDrill(): void {
  cutPower('node1', 'power-cut');
  inMemoryLab.beforeCall = (call) => {
    if (call === 'start node1') throw new HalabError('It does not start.');
  };
}

describe('the actions of the guided CLI and the web UI', () => {
  const { signal } = new AbortController();
  let actions: LabActions;
  beforeEach(async () => {
    actions = createLabActions('test', await openCourseState('test'));
  });
  const checkPrerequisites = (emit: Emit = () => {}) =>
    actions.checkPrerequisites(actions.course().lessons[0] as Lesson, signal, emit);

  it.each([
    ['running', 'running', 'up'],
    ['off', 'running', 'up'],
    ['off', 'off', 'down'],
  ] as const)(
    'report a lab whose drill target is %s and whose other node is %s as %s',
    async (node1, node2, state) => {
      simulateStuckDrill();
      Object.assign(inMemoryLab.power, { node1, node2 });
      expect(await actions.getLabStatus()).toMatchObject({ state });
    },
  );

  it('start the VMs even if a drill cannot be reverted', async () => {
    simulateStuckDrill();
    await expect(actions.bringUp(() => {}, signal)).resolves.toBeUndefined();
  });

  it('recover what was killed since the last action, retry after a failure, and report it', async () => {
    await checkPrerequisites();
    simulateStuckDrill();
    inMemoryLab.isPrepared = false;
    await expect(checkPrerequisites()).rejects.toThrow('It does not start.');
    expect(inMemoryLab.isPrepared).toBe(true);
    inMemoryLab.beforeCall = () => {};
    const emit = vi.fn();
    await checkPrerequisites(emit);
    expect(readActiveFaults()).toEqual([]);
    expect(emit).toHaveBeenCalledWith(expect.objectContaining({ code: 'drill-interrupted' }));
  });

  it('leave the fault in place while another process runs the drill', async () => {
    cutPower('node1', 'power-cut');
    await withLock('test', 'a drill', () => checkPrerequisites());
    expect(inMemoryLab.power.node1).toBe('off');
  });
});

it('reverts a single fault even if a drill cannot be reverted', async () => {
  simulateStuckDrill();
  cutPower('node2', null);
  expect(await run('fault', '--undo', 'power-off', 'node2')).toMatchObject({ code: 0 });
  expect(readActiveFaults()).toMatchObject([{ machine: 'node1' }]);
});

describe('an active fault', () => {
  beforeEach(() => cutPower('node2', null));

  it.each(['lessons', 'learn', 'doctor', 'report'])('is reported by halab %s', async (command) => {
    const file = command === 'report' ? [`${halab.binDir}/a.tar.gz`] : [];
    expect((await run(command, ...file)).output).toContain(
      'Fault power-off was injected on node2 at',
    );
  });

  it('does not corrupt JSON output', async () => {
    updateLab(readLab('test'), { complete: false });
    expect(JSON.parse((await run('lessons', '--json')).output)).toBeInstanceOf(Array);
    expect(JSON.parse((await run('doctor', '--json')).output).activeFaults).toEqual(
      readActiveFaults(),
    );
  });
});

describe('an engine error while listing the VMs', () => {
  it('is reported by status along with everything else', async () => {
    const states = () => Promise.reject(new HalabError('No list.'));
    defaultHandleDeps.createEngine = (lab) => ({
      ...inMemoryLab.deps.createEngine(lab),
      getStates: states,
    });
    expect(await run('status')).toEqual({
      code: 0,
      output: expect.stringMatching(/unknown.*Lesson:.*Problem: No list/),
    });
    expect(JSON.parse((await run('status', '--json')).output).problems).toEqual(['No list.']);
  });
});

it.each([
  ['on node1', 'running'],
  ['power off node1', 'off'],
])('halab fault interrupted at "%s" leaves the machine %s', async (moment, power) => {
  inMemoryLab.beforeCall = (call) => {
    if (call.startsWith(moment)) ctrlC.abort();
  };
  expect(await run('fault', 'power-off', 'node1', '--json')).toMatchObject({ code: 130 });
  expect(inMemoryLab.power.node1).toBe(power);
});
