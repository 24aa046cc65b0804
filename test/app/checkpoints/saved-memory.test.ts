import { cpus } from 'node:os';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { restoreCheckpoint, saveCheckpoint } from '../../../src/app/checkpoints/checkpoints.ts';
import { createSession, type Session } from '../../../src/app/course/session.ts';
import { readLab, updateLab } from '../../../src/lab/state/lab.ts';
import { createInMemoryLab, type InMemoryLab, unreachable } from '../../support/in-memory-lab.ts';

vi.mock('node:os', { spy: true });
vi.mock('../../../src/util/wait.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  // Every wait polls once, and then times out.
  waitFor: (poll: () => unknown) => poll(),
}));

const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 };
const setCpuModel = (model: string) =>
  vi.mocked(cpus).mockReturnValue([{ model, speed: 0, times }]);

let memory: InMemoryLab;
let session: Session;

beforeEach(async () => {
  memory = createInMemoryLab();
  memory.fixture = () => 'hosts-right';
  setCpuModel('AMD EPYC 7763 64-Core Processor');
  const lab = updateLab(memory.lab, { accelerator: 'kvm' });
  session = await createSession(lab, () => {}, memory.deps);
  await saveCheckpoint(session, { name: 'a', lesson: null, builtFrom: null }, () => {});
});
afterEach(() => memory.remove());

/** Restores the checkpoint, and returns the note about unusable memory, or "" if there is none. */
async function restore(changes: Partial<Session> = {}): Promise<string> {
  let note = '';
  await restoreCheckpoint({ ...session, ...changes }, 'a', (event) => {
    if (event.type === 'note' && event.code === 'memory-unusable') note = event.text;
  });
  expect(readLab('test').state.pendingCheckpoint).toBeNull();
  return note;
}

it('keeps the accelerator and the memory while the VMs are on', async () => {
  expect(await restore({ findAccelerator: async () => 'tcg' })).toBe('');
});

it('boots from the disks if the host has lost KVM while the VMs were off', async () => {
  Object.assign(memory.power, { node1: 'off', node2: 'off' });
  expect(await restore({ findAccelerator: async () => 'tcg' })).toContain(
    'saved under KVM, but this lab uses software emulation',
  );
});

it('boots from the disks on a CPU from another vendor, but not on another model', async () => {
  setCpuModel('AMD Ryzen 7 7840U');
  expect(await restore()).toBe('');
  setCpuModel('13th Gen Intel(R) Core(TM) i7-1365U');
  expect(await restore()).toContain('another vendor');
});

const uptime = (seconds: number) => ({ ...unreachable, reached: true, stdout: `${seconds} 0` });

it.each([
  ['both hang', unreachable, unreachable, 2],
  ['both have rebooted', uptime(0), uptime(0), 2],
  ['one runs', unreachable, uptime(3600), 1],
])('falls back to the disks once, unless a VM resumes: %s', async (_, node1, node2, restores) => {
  const { agent } = session.engine;
  const { runAsRoot } = agent;
  vi.spyOn(agent, 'runAsRoot').mockImplementation(async (name, script) => {
    if (!script.includes('cat /proc/uptime')) return runAsRoot(name, script);
    return name === 'node1' ? node1 : node2;
  });
  expect((await restore()).includes('hung or crashed')).toBe(restores === 2);
  expect(memory.calls.filter((call) => call === 'restore a')).toHaveLength(restores);
});
