import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { lintCourse, loadCourse } from '../../src/course/load.ts';
import { newLesson } from '../../src/course/new-lesson.ts';
import { createStubLab } from '../../src/lab/lab.ts';
import { lessonsDir } from '../../src/util/paths.ts';

let course: string;

beforeEach(() => {
  course = mkdtempSync(join(tmpdir(), 'halab-course-'));
  cpSync(join(lessonsDir, 'pacemaker'), course, { recursive: true });
});

afterEach(() => rmSync(course, { recursive: true, force: true }));

describe('a new lesson', () => {
  it('is wrong in nothing but what is still to be filled in', () => {
    const folder = newLesson(course, 'my-own');
    const problems = lintCourse(course);
    expect(problems.map(({ file }) => file)).toEqual([
      join(folder, 'lesson.yaml'),
      join(folder, 'lesson.md'),
    ]);
    expect(problems.map(({ message }) => message).join()).toContain('expected no TODO');
  });

  it('is the last of a sound course once it is filled in', () => {
    const folder = newLesson(course, 'my-own');
    for (const name of ['lesson.yaml', 'lesson.md']) {
      const file = join(folder, name);
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll('TODO', 'Something'));
    }
    expect(lintCourse(course)).toEqual([]);
    const { lessons } = loadCourse(course, createStubLab('test'));
    expect(lessons.at(-1)?.id).toBe('my-own');
    expect(lessons.at(-1)?.requires).toEqual([lessons.at(-2)?.id]);
  });

  it.each([
    ['virtual-ip', 'already'],
    ['Quorum', 'cannot be the name'],
    ['../my-own', 'cannot be the name'],
  ])('is refused as %s', (id, reason) => {
    const before = readFileSync(join(course, 'course.yaml'), 'utf8');
    expect(() => newLesson(course, id)).toThrow(reason);
    expect(readFileSync(join(course, 'course.yaml'), 'utf8')).toBe(before);
  });

  it('is never begun in the package as npm installs it, nor is a course', async () => {
    const installed = join(course, 'installed');
    cpSync(join(lessonsDir, 'heartbeat'), join(installed, 'lessons', 'heartbeat'), {
      recursive: true,
    });
    vi.resetModules();
    vi.doMock('../../src/util/paths.ts', async (original) => ({
      ...(await original<object>()),
      packageRoot: installed,
    }));
    const inPackage = await import('../../src/course/new-lesson.ts');
    vi.doUnmock('../../src/util/paths.ts');
    const why = 'belongs to the installed halab';
    const folder = join(installed, 'lessons', 'heartbeat');
    expect(() => inPackage.newLesson(folder, 'my-own')).toThrow(why);
    expect(() => inPackage.newCourse(join(installed, 'lessons', 'friday'))).toThrow(why);
    expect(existsSync(join(folder, 'my-own'))).toBe(false);
    expect(existsSync(join(installed, 'lessons', 'friday'))).toBe(false);
    expect(existsSync(inPackage.newLesson(course, 'my-own'))).toBe(true);
  });

  it('needs a course', () => {
    expect(() => newLesson(join(course, 'virtual-ip'), 'my-own')).toThrow('no course.yaml');
  });
});
