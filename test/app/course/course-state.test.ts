import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import {
  countHintsShown,
  isTaskDone,
  markTaskDone,
} from '../../../src/course/progress/progress.ts';
import { withFileLockSync } from '../../../src/util/flock.ts';
import { withLock } from '../../../src/util/lock.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import { buildPrograms } from '../../support/build-programs.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

let programsDir: string;
let memory: InMemoryLab;

beforeAll(async () => {
  programsDir = await buildPrograms({ writer: 'test/app/course/progress-writer' });
}, 120_000);
afterAll(() => rmSync(programsDir, { recursive: true }));
beforeEach(() => {
  memory = createInMemoryLab();
});
afterEach(() => memory.remove());

/** Starts progress-writer.ts and waits until it is ready for its start signal. */
async function startWriter(mode: string) {
  const child = spawn(process.execPath, [join(programsDir, 'writer.js'), mode], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  await once(child.stdout, 'data');
  return { child, exited };
}

const completeTask = async () =>
  (await openCourseState('test')).update((progress) =>
    markTaskDone(progress, 'lesson', 'task', '', new Date()),
  );

it('loses no update when several processes change the progress at once', {
  tags: 'slow',
}, async () => {
  const courseState = await openCourseState('test');
  const writers = await Promise.all(['25', '25', '25', '25'].map(startWriter));
  for (const { child } of writers) child.stdin.end();
  for (const { exited } of writers) expect(await exited).toEqual([0, null]);
  expect(countHintsShown(courseState.progress(), 'lesson', 'task')).toBe(100);
});

it('waits for the lock holder, and continues once that process is killed', {
  tags: 'slow',
}, async () => {
  const { child, exited } = await startWriter('hang');
  child.stdin.end();
  await once(child.stdout, 'data');
  const lockFile = join(getHalabHome(), 'locks', 'test.progress');
  try {
    expect(() => withFileLockSync(lockFile, () => {}, 100)).toThrow(
      'Timed out while waiting for another halab process to release a lock',
    );
  } finally {
    child.kill('SIGKILL');
    await exited;
  }
  expect(isTaskDone(await completeTask(), 'lesson', 'task')).toBe(true);
});

it('updates the progress while a long operation holds the lab lock', async () => {
  expect(isTaskDone(await withLock('test', 'a drill', completeTask), 'lesson', 'task')).toBe(true);
});
