import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkScripts } from '../../scripts/lint/lesson-shell.ts';
import { packageRoot } from '../../src/util/paths.ts';
import { loadCourseScripts } from '../fixtures/course-scripts.ts';

it('names the file of each lesson, cluster, incident and exam', () => {
  const files = [...new Set(loadCourseScripts('production').map(({ file }) => file))];
  for (const name of ['gfs2/lesson', 'incidents/clusters', 'incidents/extra-votes', 'exams/ex436'])
    expect(files).toContain(`lessons/production/${name}.yaml`);
  expect(files.filter((file) => !existsSync(join(packageRoot, file)))).toEqual([]);
});

describe.runIf(spawnSync('shellcheck', ['--version']).status === 0)('with ShellCheck', () => {
  const check = (run: string) => checkScripts([{ file: 'lesson.yaml', label: 'start', run }]);

  it('reports the file, the script and the line', () => {
    expect(check('true\necho "$typo"')).toEqual([
      expect.stringContaining('lesson.yaml: "start", script line 2\n  echo "$typo"\n  SC2154'),
    ]);
  });

  it('checks a program in a here-document with its own shell', () => {
    expect(check("cat > agent <<'END'\n#!/bin/sh\n[[ -e file ]]\nEND\n")).toEqual([
      expect.stringContaining('"start, here-document", script line 2\n  [[ -e file ]]'),
    ]);
  });

  it('accepts the variables and the placeholder that halab fills in', () => {
    expect(check('echo "$record" "$since" {{active}}')).toEqual([]);
  });
});
