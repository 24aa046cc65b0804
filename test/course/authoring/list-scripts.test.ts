import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { listScripts } from '../../../src/course/authoring/list-scripts.ts';
import { listBuiltInCourses } from '../../../src/course/model/courses.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';
import { loadCourseScripts } from '../../fixtures/course-scripts.ts';

/**
 * Parses each argument as a script without running it (set -n). One process handles all of them,
 * because starting a thousand takes seconds. Reported line numbers start at 2.
 */
const syntaxChecker = `for script; do output=$(eval "set -n
$script" 2>&1); printf '%s\\0%s\\0' "$?" "$output"; done`;

/** Returns the exit code and messages of a bash syntax check for each script. */
function checkSyntax(scripts: readonly string[]): { status: number; output: string }[] {
  const { stdout, error } = spawnSync('bash', ['-c', syntaxChecker, 'bash', ...scripts], {
    encoding: 'utf8',
  });
  if (error !== undefined) throw error;
  const results = stdout.split('\0');
  return scripts.map((_, index) => ({
    status: Number(results[2 * index]),
    output: results[2 * index + 1] ?? 'bash did not reach this script',
  }));
}

// The scripts are written for the VMs' bash 5, and macOS has bash 3.2.
const isLinux = process.platform === 'linux';

it.runIf(isLinux)('the syntax check reports invalid scripts and runs nothing', () => {
  expect(checkSyntax(['echo ran', 'if true; then', 'cat << end', 'exit 3'])).toEqual([
    { status: 0, output: '' },
    { status: 2, output: expect.stringContaining('syntax error') },
    { status: 0, output: expect.stringContaining('here-document') },
    { status: 0, output: '' },
  ]);
});

it('lists the commands of the last hint, with their input', () => {
  const { lessons } = loadBuiltInCourse('heartbeat');
  const hinted = lessons.flatMap(listScripts).filter(({ label }) => label.endsWith('last hint'));
  expect(hinted).toContainEqual({
    label: 'fetch, last hint',
    on: 'node1',
    run: 'sudo /usr/share/heartbeat/hb_takeover local',
  });
  expect(hinted.map(({ run }) => run)).toContainEqual(
    expect.stringMatching(/^sudo tee \S+stuck .*touch \/run\/stuck/s),
  );
});

it.runIf(isLinux).each(listBuiltInCourses())('the lessons of %s have valid scripts', (name) => {
  const scripts = loadBuiltInCourse(name).lessons.flatMap((lesson) =>
    listScripts(lesson).map(({ label, run }) => ({ label: `${lesson.id}, ${label}`, run })),
  );
  const problems = checkSyntax(scripts.map(({ run }) => run))
    .map((result, index) => ({ label: scripts[index]?.label, ...result }))
    .filter(({ status, output }) => status !== 0 || output !== '');
  expect(scripts).not.toEqual([]);
  expect(problems).toEqual([]);
});

it.runIf(isLinux).each(listBuiltInCourses())(
  'the incidents and exams of %s have valid scripts',
  (name) => {
    const located = loadCourseScripts(name).filter(({ file }) =>
      /\/(incidents|exams)\//.test(file),
    );
    const scripts = [...new Set(located.map(({ run }) => run))];
    const results = checkSyntax(scripts).map((result, index) => ({
      ...result,
      run: scripts[index],
    }));
    expect(results.filter(({ status, output }) => status !== 0 || output !== '')).toEqual([]);
  },
);
