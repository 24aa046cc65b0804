import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLesson } from '../../../src/course/authoring/scaffold.ts';
import { lintCourse, loadCourse } from '../../../src/course/load/load.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { lessonsDir } from '../../../src/util/paths.ts';

let course: string;

beforeEach(() => {
  course = mkdtempSync(join(tmpdir(), 'halab-course-'));
  cpSync(join(lessonsDir, 'pacemaker'), course, { recursive: true });
});

afterEach(() => rmSync(course, { recursive: true, force: true }));

describe('a new lesson', () => {
  it('fails lint only because of its TODO placeholders', { tags: 'slow' }, () => {
    const dir = createLesson(course, 'my-own');
    const problems = lintCourse(course);
    expect(problems.map(({ file }) => file)).toEqual([
      join(dir, 'lesson.yaml'),
      join(dir, 'lesson.md'),
    ]);
    expect(problems.map(({ message }) => message).join()).toContain('found a TODO placeholder');
  });

  it('becomes the last lesson of a valid course once it is filled in', { tags: 'slow' }, () => {
    const dir = createLesson(course, 'my-own');
    for (const name of ['lesson.yaml', 'lesson.md']) {
      const file = join(dir, name);
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll('TODO', 'Something'));
    }
    expect(lintCourse(course)).toEqual([]);
    const { lessons } = loadCourse(course, createStubLab('test'));
    expect(lessons.at(-1)?.id).toBe('my-own');
    expect(lessons.at(-1)?.requires).toEqual([lessons.at(-2)?.id]);
  });

  it.each([
    ['virtual-ip', 'already exists'],
    ['Quorum', 'is not a valid lesson id'],
    ['../my-own', 'is not a valid lesson id'],
  ])('is rejected with the id %s', (id, reason) => {
    const before = readFileSync(join(course, 'course.yaml'), 'utf8');
    expect(() => createLesson(course, id)).toThrow(reason);
    expect(readFileSync(join(course, 'course.yaml'), 'utf8')).toBe(before);
  });

  it('cannot be created inside the installed package, and neither can a course', async () => {
    const installed = join(course, 'installed');
    cpSync(join(lessonsDir, 'heartbeat'), join(installed, 'lessons', 'heartbeat'), {
      recursive: true,
    });
    vi.resetModules();
    vi.doMock('../../../src/util/paths.ts', async (original) => ({
      ...(await original<object>()),
      packageRoot: installed,
    }));
    const inPackage = await import('../../../src/course/authoring/scaffold.ts');
    vi.doUnmock('../../../src/util/paths.ts');
    const message = 'is inside the halab installation';
    const dir = join(installed, 'lessons', 'heartbeat');
    expect(() => inPackage.createLesson(dir, 'my-own')).toThrow(message);
    expect(() => inPackage.createCourse(join(installed, 'lessons', 'friday'))).toThrow(message);
    expect(existsSync(join(dir, 'my-own'))).toBe(false);
    expect(existsSync(join(installed, 'lessons', 'friday'))).toBe(false);
    expect(existsSync(inPackage.createLesson(course, 'my-own'))).toBe(true);
  });

  it('needs a course', () => {
    expect(() => createLesson(join(course, 'virtual-ip'), 'my-own')).toThrow('no course.yaml');
  });
});
