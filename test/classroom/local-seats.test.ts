import { cpSync, existsSync, fstatSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { prepareSpawner } from '../../src/classroom/placement.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import * as paths from '../../src/util/paths.ts';
import { isProcessAlive } from '../../src/util/process.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../cli/isolated-halab.ts';
import { createLocalSeats } from './local-seats.ts';

// With these mocks, `classroom start` needs no VM and no build, and stops as soon as it has started.
const closeHub = vi.hoisted(() => vi.fn(async () => {}));
vi.mock('../../src/classroom/hub/server.ts', () => ({
  startHub: async () => ({ close: closeHub }),
}));
vi.mock('../../src/app/actions/build-course-images.ts', () => ({
  buildCourseImages: async () => [],
}));
vi.mock('../../src/classroom/capacity.ts', async (load) => ({
  ...(await load<object>()),
  assertSeatsFit: () => {},
}));
vi.mock('../../src/util/interruption.ts', async (load) => ({
  ...(await load<object>()),
  waitForAbort: async () => {},
}));
vi.mock('../../src/util/paths.ts', async (load) => ({
  ...(await load<object>()),
  distDir: `${process.env.HOME}/dist`,
}));

describe.runIf(process.platform === 'linux')('seats on this host', () => {
  let halab: IsolatedHalab;
  let seats: ReturnType<typeof createLocalSeats>;
  beforeEach(() => {
    mkdirSync(join(paths.distDir, 'classroom', 'page'), { recursive: true });
    halab = createIsolatedHalab();
    onTestFinished(halab.remove);
    seats = createLocalSeats();
  });
  const runHub = async () => {
    const [port] = await findFreePorts(1);
    return halab.run('classroom', 'start', '--seats=3', '--shared-account', `--port=${port}`);
  };

  it('neither starts, stops nor removes the storage of another key', async () => {
    const running = await seats.startSeat(1);
    const other = { number: 1, key: 'other' };
    expect(await seats.spawner.start(other)).toHaveProperty('problem');
    for (const method of ['restart', 'stop', 'remove'] as const) await seats.spawner[method](other);
    expect(isProcessAlive(running)).toBe(true);
    expect(existsSync(seats.getHome(1))).toBe(true);
  });

  it('lists and keeps seats that the state does not know', { tags: 'slow' }, async () => {
    for (const number of [10, 2]) await seats.startSeat(number);
    expect(await runHub()).toMatchObject({ code: 0 });
    expect(await seats.spawner.list()).toEqual([2, 10]);
  });

  it('destroys seats that the state does not know', async () => {
    const orphan = await seats.startSeat(2);
    // Deleting the labs in a home would need a built halab.
    rmSync(seats.getHome(2), { recursive: true });
    expect(await halab.run('classroom', 'destroy', '--yes')).toMatchObject({ code: 0 });
    expect(isProcessAlive(orphan)).toBe(false);
  });

  it('restarts a seat that hangs without ending its VMs', async () => {
    const [seat, vm] = [await seats.startSeat(1), seats.startVm(1)];
    process.kill(seat.pid, 'SIGSTOP');
    await seats.spawner.restart({ number: 1, key: 'key' });
    expect([isProcessAlive(seat), isProcessAlive(vm)]).toEqual([false, true]);
  });

  it('names the seat that has not saved its VMs, and stops the others too', async () => {
    const processes = [await seats.startSeat(1), await seats.startSeat(10), seats.startVm(1)];
    const { code, output } = await runHub();
    expect(output).toContain('Cannot save 1 of 2 seats. Seat 1 did not save its VMs');
    expect(code).toBe(3);
    expect(processes.filter((identity) => isProcessAlive(identity))).toEqual([]);
    await seats.spawner.stop({ number: 1, key: 'key' });
  });

  it('stops the seats even if the hub cannot save its state', async () => {
    const seat = await seats.startSeat(1);
    closeHub.mockRejectedValueOnce(new Error('The disk is full.'));
    expect((await runHub()).output).toContain('The disk is full.');
    expect(isProcessAlive(seat)).toBe(false);
  });

  it('prints the links unless its output goes to the journal', { tags: 'slow' }, async () => {
    const { dev, ino } = fstatSync(1, { bigint: true });
    // A terminal may inherit the variable from the service of the desktop.
    vi.stubEnv('JOURNAL_STREAM', `${dev}:${ino + 1n}`);
    expect((await runHub()).output).toContain('/#');
    vi.stubEnv('JOURNAL_STREAM', `${dev}:${ino}`);
    const { output } = await runHub();
    expect(output).toContain('halab classroom links');
    expect(output).not.toContain('/#');
  });

  it("publishes only the class's course, and not to other users", async () => {
    for (const name of ['ours', 'theirs'])
      cpSync(
        join(paths.lessonsDir, 'pacemaker/course.yaml'),
        join(halab.home, 'courses', name, 'course.yaml'),
      );
    const { signal } = new AbortController();
    const context = { seats: 1, installMissing: false, emit: () => {}, signal };
    await prepareSpawner({ ...seats.state, course: 'ours' }, context);
    expect(readdirSync(join(seats.dir, 'shared', 'courses'))).toEqual(['ours']);
    expect(statSync(seats.dir).mode & 0o777).toBe(0o700);
  });
});
