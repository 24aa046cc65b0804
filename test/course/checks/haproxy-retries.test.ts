import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { createCourseStubLab } from '../../../src/course/load/course-topology.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import { getCourseDir } from '../../../src/course/model/courses.ts';

const lab = createCourseStubLab('test', 'load-balancing');
const check = loadCourse(getCourseDir('load-balancing'), lab)
  .lessons.flatMap(({ tasks }) => tasks)
  .flatMap(({ checks }) => checks)
  .find(({ command }) => command?.run.includes('redispatch'))?.command;

/** Runs the check's awk program on a configuration whose lines are separated by semicolons. */
function isAccepted(config: string): boolean {
  const program = check?.run.match(/awk '([^']+)'/)?.[1];
  if (program === undefined || check?.matches === undefined) throw new Error('No awk check found');
  const input = config.replaceAll(';', '\n');
  return new RegExp(check.matches).test(execFileSync('awk', [program], { input }).toString());
}

const servers = `server a ${lab.variables.web1_back_ip}:80; server b ${lab.variables.web2_back_ip}`;
const web = `backend web; ${servers}`;
const on = 'option redispatch';

it.each([
  ['in the back end', `defaults; ${web}; retries 3; ${on} 1`],
  ['in defaults', `defaults; ${on}; frontend www; ${web}`],
  ['in a listen section', `listen site; ${on}; ${servers}`],
  ['for servers with host names', `backend b; ${on}; server a web1:80; server b web2:80`],
  ['that only another section turns off', `${web}; ${on}; listen stats; no ${on}; retries 0`],
  ['in named defaults', `defaults a; ${on}; defaults b; backend web from a # note; ${servers}`],
  ['in inherited defaults', `defaults a; ${on}; defaults b from a; ${web}`],
  ['with retries that override defaults', `defaults; retries 0; ${web}; ${on}; retries 2`],
])('accepts redispatch %s', (_, config) => {
  expect(isAccepted(config)).toBe(true);
});

it.each([
  ['in a comment', `${web}; # ${on}`],
  ['in a later listen section', `${web}; listen stats; ${on}`],
  ['in an earlier listen section', `listen stats; ${on}; ${web}`],
  ['for other servers', `backend db; ${on}; server a db1:80; server b db2:80`],
  ['in a copy of the back end', `${web}; backend copy; ${servers}; ${on}`],
  ['in defaults after the back end', `${web}; defaults; ${on}`],
  ['in defaults that later defaults replace', `defaults; ${on}; defaults; ${web}`],
  ['that the back end turns off', `defaults; ${on}; ${web}; no ${on}`],
  ['with the interval 0', `${web}; ${on} 0`],
  ['without retries', `defaults; retries 0; ${web}; ${on}; listen stats; retries 3`],
])('rejects redispatch %s', (_, config) => {
  expect(isAccepted(config)).toBe(false);
});
