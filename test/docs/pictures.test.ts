import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readCourseOutline } from '../../scripts/docs/lesson-list.ts';
import { packageRoot } from '../../src/util/paths.ts';

const lesson = readCourseOutline('pacemaker').lessons.find(({ id }) => id === 'virtual-ip');
const drill = lesson?.drills?.find(({ id }) => id === 'power-cut');

it.each([
  ['guide.svg', `Task 1 of ${lesson?.tasks.length}: ${lesson?.tasks[0]?.title}`],
  ['watch.svg', lesson?.title],
  ['watch.svg', drill?.title],
  ['timeline.svg', drill?.title],
])('%s shows the current title "%s"', (file, title) => {
  const svg = readFileSync(join(packageRoot, 'docs', 'pictures', file), 'utf8');
  expect(svg, 'Retake the pictures: npm run pictures').toContain(title);
});
