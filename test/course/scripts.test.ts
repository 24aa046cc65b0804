import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { builtInCourses, courseFolder } from '../../src/course/courses.ts';
import { loadCourse } from '../../src/course/load.ts';
import { scriptsOf } from '../../src/course/scripts.ts';
import { createStubLab } from '../../src/lab/lab.ts';

/**
 * Reads each of its arguments as a script and executes none (bash(1), -n), all in one process: to start a thousand takes
 * seconds. It numbers the lines from 2 on.
 */
const reader = `for script; do said=$(eval "set -n
$script" 2>&1); printf '%s\\0%s\\0' "$?" "$said"; done`;

/** What bash says of scripts, and its exit code for each. */
function readByBash(scripts: readonly string[]): { status: number; said: string }[] {
  const { stdout, error } = spawnSync('bash', ['-c', reader, 'bash', ...scripts], {
    encoding: 'utf8',
  });
  if (error !== undefined) throw error;
  const answers = stdout.split('\0');
  return scripts.map((_, at) => ({
    status: Number(answers[2 * at]),
    said: answers[2 * at + 1] ?? 'bash has not come to it',
  }));
}

it('bash tells a script that is none, and runs nothing', () => {
  expect(readByBash(['echo ran', 'if true; then', 'cat << end', 'exit 3'])).toEqual([
    { status: 0, said: '' },
    { status: 2, said: expect.stringContaining('syntax error') },
    { status: 0, said: expect.stringContaining('here-document') },
    { status: 0, said: '' },
  ]);
});

it("the last hint's commands are among a lesson's scripts, with what is typed into them", () => {
  const { lessons } = loadCourse(courseFolder('heartbeat'), createStubLab('test'));
  const hinted = lessons.flatMap(scriptsOf).filter(({ what }) => what.endsWith('last hint'));
  expect(hinted).toContainEqual({
    what: 'fetch, last hint',
    on: 'node1',
    run: 'sudo /usr/share/heartbeat/hb_takeover local',
  });
  expect(hinted.map(({ run }) => run)).toContainEqual(
    expect.stringMatching(/^sudo tee \S+stuck .*touch \/run\/stuck/s),
  );
});

describe.each(
  builtInCourses()
    .flatMap((name) => loadCourse(courseFolder(name), createStubLab('test')).lessons)
    .map((lesson) => [lesson.id, lesson] as const),
)('the scripts of %s', (_, lesson) => {
  const scripts = scriptsOf(lesson);
  const answers = readByBash(scripts.map(({ run }) => run));
  it.each(scripts.map(({ what }, at) => ({ what, answer: answers[at] })))('$what', ({ answer }) => {
    expect(answer).toEqual({ status: 0, said: '' });
  });
});
