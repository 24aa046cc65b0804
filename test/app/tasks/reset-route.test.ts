import { expect, it } from 'vitest';
import { findResetRoute, shouldCloneImage } from '../../../src/app/tasks/reset-route.ts';
import type { Lesson } from '../../../src/course/model/lesson.ts';
import { course, first, third } from '../images/small-course.ts';

it.each<[string, Lesson, string[], boolean, boolean]>([
  ["prefers the lesson's own checkpoint to its image", third, ['third'], true, false],
  ['prefers an existing image to an earlier checkpoint', third, ['second'], true, true],
  ['prefers an earlier checkpoint to building an image', third, ['second'], false, false],
  ["keeps the learner's checkpoints if it can", third, ['second', 'mine'], true, false],
  ["does not keep halab's own checkpoints", third, ['second', 'your-work'], true, true],
  ['clones if the VMs must be recreated anyway', first, ['mine'], true, true],
  ['builds an image if lessons must be solved on new VMs', third, [], false, true],
  ['builds no image if new VMs are enough', first, [], false, false],
])('shouldCloneImage %s', (_, lesson, saved, hasImage, expected) => {
  const checkpoints = saved.map((id) =>
    ['mine', 'your-work'].includes(id)
      ? { name: id, lesson: null }
      : { name: `lesson-${id}`, lesson: id },
  );
  const names = checkpoints.map(({ name }) => name);
  const route = findResetRoute(course, lesson, names);
  expect(shouldCloneImage(lesson, route, checkpoints, hasImage)).toBe(expected);
});
