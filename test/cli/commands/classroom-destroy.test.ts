import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  createClassroomState,
  getClassroomDir,
  readClassroomState,
  writeClassroomState,
} from '../../../src/classroom/hub/state.ts';
import { linkSeatDir } from '../../../src/classroom/placement.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
let seatDir: string;
beforeEach(() => {
  halab = createIsolatedHalab();
  const placement = { kind: 'shared-account', dir: join(halab.home, 'seats-test') } as const;
  writeClassroomState(
    createClassroomState({ id: 'test', course: 'a', placement, firstLesson: 'b' }),
  );
  linkSeatDir(placement);
  seatDir = join(placement.dir, '1');
  mkdirSync(seatDir, { recursive: true });
});
afterEach(() => halab.remove());

it.each(['classroom destroy', 'destroy --all --yes'])(
  'keeps the seats after "%s"',
  async (line) => {
    expect((await halab.run(...line.split(' '))).output).toContain('halab classroom destroy');
    expect(existsSync(seatDir)).toBe(true);
  },
);

it('lets only "classroom destroy" replace a classroom whose state file is missing', async () => {
  rmSync(join(getClassroomDir(), 'classroom.json'));
  expect(readClassroomState).toThrow('is missing');
  expect(await halab.run('classroom', 'destroy', '--yes')).toMatchObject({ code: 0 });
  expect(existsSync(seatDir)).toBe(false);
  expect(readClassroomState()).toBeNull();
});
