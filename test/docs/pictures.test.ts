import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readCourseOutline } from '../../scripts/docs/lesson-list.ts';
import { packageRoot } from '../../src/util/paths.ts';

const lesson = readCourseOutline('pacemaker').lessons.find(({ id }) => id === 'virtual-ip');
const drill = lesson?.drills?.find(({ id }) => id === 'power-cut');
const formatTask = (number: number) =>
  `Task ${number} of ${lesson?.tasks.length}: ${lesson?.tasks[number - 1]?.title}`;

it.each([
  ['guide.svg', formatTask(1)],
  ['watch.svg', formatTask(2)],
  ['watch.svg', lesson?.title],
  ['watch.svg', drill?.title],
  ['timeline.svg', drill?.title],
])('%s shows the current title "%s"', (file, title) => {
  const svg = readFileSync(join(packageRoot, 'docs', 'pictures', file), 'utf8');
  expect(svg, 'Retake the pictures: npm run pictures').toContain(title);
});
