import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as images from '../../src/app/actions/build-course-images.ts';
import {
  createClassroomId,
  createClassroomState,
  getClassroomDir,
  writeClassroomState,
} from '../../src/classroom/hub/state.ts';
import { choosePlacement, prepareSpawner } from '../../src/classroom/placement.ts';
import * as freeSpace from '../../src/util/free-space.ts';

it.runIf(process.platform === 'linux')(
  "builds the image of the course's first lesson for a class that begins at a later one",
  async () => {
    const build = vi.spyOn(images, 'buildCourseImages').mockResolvedValue([]);
    onTestFinished(() => build.mockRestore());
    const id = createClassroomId();
    const placement = choosePlacement(id, { sharedAccount: true });
    const state = createClassroomState({ id, placement, course: 'pacemaker', firstLesson: 'drbd' });
    writeClassroomState(state);
    const { signal } = new AbortController();
    // Zero seats fit on any host.
    await prepareSpawner(state, { seats: 0, installMissing: false, emit: () => {}, signal });
    expect(build.mock.calls[0]?.[0]).toEqual(['1', 'drbd']);
  },
);

it('continues a class on a full disk, without the preparations that need space', async () => {
  const placement = { kind: 'shared-account', dir: join(getClassroomDir(), 'full') } as const;
  mkdirSync(join(placement.dir, '1'), { recursive: true });
  const getFreeBytes = vi.spyOn(freeSpace, 'getFreeBytes').mockReturnValue(0);
  onTestFinished(() => {
    getFreeBytes.mockRestore();
    rmSync(placement.dir, { recursive: true });
  });
  const state = createClassroomState({
    id: 'full',
    placement,
    course: 'pacemaker',
    firstLesson: 'drbd',
  });
  const context = {
    seats: 30,
    installMissing: false,
    emit: vi.fn(),
    signal: new AbortController().signal,
  };
  const spawner = await prepareSpawner({ ...state, usesKvm: false }, context);
  expect(await spawner.list()).toEqual([1]);
  expect(context.emit).toHaveBeenCalledWith(expect.objectContaining({ code: 'disk-nearly-full' }));
});
