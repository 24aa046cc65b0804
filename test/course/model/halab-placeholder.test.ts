import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadLabCourse } from '../../../src/app/course/course-cache.ts';
import { hashLessonStart } from '../../../src/app/tasks/reset.ts';
import { lintCourse } from '../../../src/course/load/load.ts';
import { expandHalabPlaceholder } from '../../../src/course/model/halab-placeholder.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { setStartedByNpm } from '../../../src/util/halab-command.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-placeholder-'));
  vi.stubEnv('HALAB_HOME', join(dir, 'home'));
});
afterEach(() => {
  setStartedByNpm(false);
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

describe('{{halab}}', () => {
  it.each([
    ['`{{halab}} shell node1`', 'default', false, '`halab shell node1`'],
    ['`{{halab}} shell node1`', 'classic', false, '`halab --lab classic shell node1`'],
    ['`{{halab}}\nstatus`', 'classic', true, '`npm start -- --lab classic status`'],
    ['`{{halab}} status`', 'default', true, '`npm start -- status`'],
    ['`{{halab}}`', 'default', true, '`npm start`'],
    ['`{{halab}} help vagrant`', 'classic', false, '`halab help vagrant`'],
    ['{{halab}} --lab other up', 'classic', true, 'npm start -- --lab other up'],
  ])('expands %j in the lab %s (npm: %s)', (text, labName, isNpm, expected) => {
    setStartedByNpm(isNpm);
    expect(expandHalabPlaceholder(text, labName)).toBe(expected);
  });

  it('names each lab in its own course, although labs share the cache', async () => {
    const loadIntro = async (labName: string) =>
      (await loadLabCourse(createStubLab(labName))).lessons[0]?.text.intro;
    expect(await loadIntro('first')).toContain('`halab --lab first shell node1`');
    expect(await loadIntro('second')).toContain('`halab --lab second shell node1`');
    setStartedByNpm(true);
    expect(await loadIntro('default')).toContain('`npm start -- shell node1`');
  });

  it('is expanded everywhere and does not affect checkpoint hashes', async () => {
    const hashStarts = async (labName: string) => {
      const course = await loadLabCourse(createStubLab(labName));
      expect(JSON.stringify(course)).not.toContain('{{halab}}');
      return course.lessons.map((lesson) => hashLessonStart(course, lesson, 'box'));
    };
    expect(await hashStarts('first')).toEqual(await hashStarts('second'));
  });
});

describe('lint', () => {
  /** Lints a copy of the valid fixture course after one replacement in a lesson's file. */
  function lintEdited(name: string, search: string | RegExp, replacement: string): string[] {
    const course = join(dir, 'course');
    const fixture = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));
    cpSync(fixture, course, { recursive: true });
    const file = join(course, 'service', name);
    writeFileSync(file, readFileSync(file, 'utf8').replace(search, replacement));
    return lintCourse(course).map(({ message }) => message);
  }

  it.each([
    ['lesson.md', /^/, 'Run `{{halab}} shell node1`.\n\n'],
    ['lesson.md', /^/, 'Run `vagrant ssh node1`.\n\n'],
    ['lesson.yaml', 'run: dust', 'run: echo Try halab reset'],
  ])('rejects a host command that a browser would show from %s', (name, search, replacement) => {
    expect(lintEdited(name, search, replacement)).toEqual([
      expect.stringMatching(/^a learner in a browser cannot run/),
    ]);
  });

  it('accepts a host command in a block quote', () => {
    expect(lintEdited('lesson.md', /^/, '> Run `{{halab}} shell node1`.\n\n')).toEqual([]);
  });

  it('rejects {{halab}} in a script', () => {
    expect(lintEdited('lesson.yaml', 'run: dust', 'run: "{{halab}} up"')).toEqual([
      "{{halab}} can be used only in lesson.md and a lesson's hints and takeaways",
    ]);
  });

  it.each([
    ['lesson.md', /^/, '```text at=all\n```\n'],
    ['lesson.yaml', 'One.', '"```text at=all\\n```"'],
  ])('rejects an unknown code block marker in %s', (name, search, replacement) => {
    expect(lintEdited(name, search, replacement)).toEqual([
      expect.stringMatching(/^unknown code block marker "at"/),
    ]);
  });
});
