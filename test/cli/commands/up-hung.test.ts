import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type * as open from '../../../src/app/session/open.ts';
import { up } from '../../../src/cli/commands/up.ts';
import type * as bringUp from '../../../src/lab/bring-up.ts';
import { sshConnections } from '../../../src/lab/connections.ts';
import { changeLab, readLab, type StandingFault } from '../../../src/lab/lab.ts';
import { type ComputerInMemory, makeComputerInMemory } from '../../lab/libvirt-in-memory.ts';

// "halab up" from its first word to its last, on a computer in memory.
const at = vi.hoisted(() => ({ computer: null as unknown }));
const here = (): ComputerInMemory => at.computer as ComputerInMemory;
vi.mock('../../../src/app/session/kept-course.ts', () => ({
  courseOf: async () => ({ lessons: [] }),
}));
vi.mock('../../../src/cli/commands/make-ready.ts', () => ({
  makeReady: async () => {},
  findAccelerator: async () => 'qemu',
}));
vi.mock('../../../src/lab/bring-up.ts', async (original) => {
  const real = await original<typeof bringUp>();
  return {
    bringUp: ((lab, options) => {
      const { run, reach } = here();
      return real.bringUp(lab, { ...options, run, reach, patience: 5 });
    }) satisfies typeof real.bringUp,
  };
});
vi.mock('../../../src/app/session/open.ts', async (original) => {
  const real = await original<typeof open>();
  return {
    openSession: ((name, emit) => {
      const { run, reach } = here();
      const tools = {
        shellOf: (lab) => reach.shellOf(lab, run),
        providerOf: (lab) => reach.providerOf(lab, run),
        connectionsOf: (lab) => sshConnections(lab, run),
      } satisfies open.OpenOptions['tools'];
      return real.openSession(name, emit, { tools });
    }) satisfies typeof real.openSession,
  };
});

const global = { lab: 'test', labNamed: true, yes: true, verbose: false };
const fault: StandingFault = {
  ...{ kind: 'power-off', machine: 'node2', since: '2026-11-30T08:00:00.000Z', until: null },
  ...{ units: ['corosync.service'], parameters: {}, timer: null, timerStarted: null, drill: null },
};

let said: string;
beforeEach(async () => {
  at.computer = await makeComputerInMemory();
  said = '';
  const hear = (text: string | Uint8Array): boolean => {
    said += text;
    return true;
  };
  vi.spyOn(process.stderr, 'write').mockImplementation(hear);
  vi.spyOn(process.stdout, 'write').mockImplementation(hear);
  expect(await up(global, { json: false })).toBe(0);
});
afterEach(() => {
  vi.restoreAllMocks();
  here().remove();
});

it.each([
  ['a drill that was cut short, which is put back then', { ...fault, drill: 'cut' }, []],
  ['a fault of the learner, which stands on', fault, [fault]],
])('turns a machine off and on that hangs, in spite of %s', async (_, before, after) => {
  changeLab(readLab('test'), { standing: [before] });
  here().hung.add('node2');
  expect(await up(global, { json: false })).toBe(0);
  expect(said).toContain('node2 runs and does not answer. Turning it off and on.');
  expect(here().hung.size).toBe(0);
  expect(readLab('test').record.standing).toEqual(after);
});
