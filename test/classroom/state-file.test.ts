import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { getClassroomDir, readClassroomState } from '../../src/classroom/hub/state.ts';
import { withClassroomLock } from '../../src/classroom/start.ts';
import { useTemporaryHome } from '../lab/image/small-image.ts';

useTemporaryHome();
beforeEach(() => void mkdirSync(getClassroomDir(), { recursive: true }));

const write = (name: string, text = '') => writeFileSync(join(getClassroomDir(), name), text);
const listFilesAsHub = () =>
  withClassroomLock('running the classroom', async () => readdirSync(getClassroomDir()));

it('does not suggest --lab for a classroom that a newer halab version has written', () => {
  write('classroom.json', '{ "format": 99 }');
  expect(readClassroomState).toThrow(
    expect.objectContaining({ next: expect.not.stringContaining('--lab') }),
  );
});

it('deletes the temporary files of a killed hub', async () => {
  for (const suffix of ['', '.backup', '.corrupt-0123abcd']) {
    write(`classroom.json${suffix}`);
    write(`classroom.json${suffix}.0123abcd.tmp`);
  }
  expect(await listFilesAsHub()).toEqual([
    'classroom.json',
    'classroom.json.backup',
    'classroom.json.corrupt-0123abcd',
  ]);
});

it("refuses a second hub without suggesting --lab, and keeps the first hub's files", () =>
  withClassroomLock('running the classroom', async () => {
    write('classroom.json.0123abcd.tmp');
    await expect(listFilesAsHub()).rejects.toMatchObject({
      next: expect.not.stringContaining('--lab'),
    });
    expect(readdirSync(getClassroomDir())).toHaveLength(1);
  }));
