// A child process for course-state.test.ts. It prints "ready" and waits for the end of its input.
// It then makes the number of progress updates that its argument gives, or with the argument
// "hang", prints "locked" and blocks in the middle of an update.

import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { markHintShown } from '../../../src/course/progress/progress.ts';

const [mode] = process.argv.slice(2);
const courseState = await openCourseState('test');
writeSync(1, 'ready\n');
await once(process.stdin.resume(), 'end');
if (mode === 'hang')
  courseState.update((progress) => {
    writeSync(1, 'locked\n');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    return progress;
  });
for (let count = 0; count < Number(mode); count += 1)
  courseState.update((progress) => markHintShown(progress, 'lesson', 'task'));
