import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type * as open from '../../../src/app/saved-work/open.ts';
import { runUpCommand } from '../../../src/cli/commands/up.ts';
import type * as bringUp from '../../../src/lab/lifecycle/bring-up.ts';
import { type ActiveFault, readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { addEmptyBox } from '../../support/fake-vm-host.ts';
import { createInMemoryLab, type InMemoryLab, unreachable } from '../../support/in-memory-lab.ts';

// Runs `halab up` from start to finish against an in-memory lab.
const mocks = vi.hoisted(() => ({ memory: null as unknown }));
const getMemory = (): InMemoryLab => mocks.memory as InMemoryLab;
vi.mock('../../../src/app/course/course-cache.ts', () => ({
  loadLabCourse: async () => ({ lessons: [] }),
}));
vi.mock('../../../src/app/lab/preflight.ts', () => ({
  ensureHostReady: async () => {},
  findAccelerator: async () => 'tcg',
}));
vi.mock('../../../src/lab/lifecycle/bring-up.ts', async (original) => {
  const real = await original<typeof bringUp>();
  return {
    bringUp: ((lab, options) => {
      const deps = { ...getMemory().deps, runVagrant: vi.fn() };
      return real.bringUp(lab, { ...options, deps, sshTimeoutMs: 5 });
    }) satisfies typeof real.bringUp,
  };
});
vi.mock('../../../src/app/saved-work/open.ts', async (original) => {
  const real = await original<typeof open>();
  return {
    openLab: ((name, emit) => {
      const { deps } = getMemory();
      return real.openLab(name, emit, { deps });
    }) satisfies typeof real.openLab,
  };
});

const global = { lab: 'test', isLabExplicit: true, yes: true, verbose: false };
const fault: ActiveFault = {
  ...{ kind: 'power-off', machine: 'node2', since: '2026-11-30T08:00:00.000Z', until: null },
  ...{ units: ['corosync.service'], parameters: {}, timer: null, timerStarted: null, drill: null },
};

let output: string;
beforeEach(async () => {
  mocks.memory = createInMemoryLab();
  addEmptyBox();
  getMemory().fixture = () => 'vip-started';
  output = '';
  const capture = (text: string | Uint8Array): boolean => {
    output += text;
    return true;
  };
  vi.spyOn(process.stderr, 'write').mockImplementation(capture);
  vi.spyOn(process.stdout, 'write').mockImplementation(capture);
  await runUpCommand(global, { json: false });
});
afterEach(() => {
  vi.restoreAllMocks();
  getMemory().remove();
});

it.each([
  ['an interrupted drill, which is then reverted', { ...fault, drill: 'cut' }, []],
  ['a manual fault, which stays active', fault, [fault]],
])('power-cycles a hung VM despite %s', async (_, before, after) => {
  updateLab(readLab('test'), { activeFaults: [before] });
  const { respond, calls } = getMemory();
  const isHung = (machine: string) => machine === 'node2' && !calls.includes('power off node2');
  getMemory().respond = (machine, script) =>
    isHung(machine) ? unreachable : respond(machine, script);
  await runUpCommand(global, { json: false });
  expect(output).toContain('node2 is running but does not respond. Power-cycling it.');
  expect(isHung('node2')).toBe(false);
  expect(readLab('test').state.activeFaults).toEqual(after);
});
