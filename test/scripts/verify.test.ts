import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Ending, readOutcome } from '../../scripts/verify/outcomes.ts';
import { describeLesson, listRuns, SMOKE_REPORT } from '../../scripts/verify/plan.ts';
import {
  type Attempt,
  appendAttempts,
  getStatus,
  readAttempts,
} from '../../scripts/verify/records.ts';
import type { SmokeResult } from '../../src/app/smoke/results.ts';
import { createCourseStubLab } from '../../src/course/load/course-topology.ts';
import { loadCourse } from '../../src/course/load/load.ts';
import { getCourseDir } from '../../src/course/model/courses.ts';
import type { Lesson } from '../../src/course/model/lesson.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-verify-'));
});
afterEach(() => rmSync(dir, { recursive: true }));

const job = { id: 'lesson:pacemaker/drbd@laptop', hash: 'new' };

describe('the records', () => {
  const createAttempt = (hash: string, failure: string | null, minute = 0): Attempt => ({
    ...{ id: job.id, hash, failure, commit: 'abc', speed: 'laptop', tool: 'pcs', seconds: 1 },
    endedAt: `2027-01-04T10:0${minute}:00.000Z`,
  });

  it.each([
    ['missing', []],
    ['changed', [createAttempt('old', null)]],
    ['passed', [createAttempt('new', 'It broke.'), createAttempt('new', null)]],
    ['failed', [createAttempt('new', null), createAttempt('new', 'It broke.')]],
    ['passed', [createAttempt('new', null), createAttempt('old', 'It broke.')]],
  ])('give the status "%s" after %j', (status, attempts) => {
    expect(getStatus(job, attempts)).toBe(status);
  });

  it('keep every attempt, in the order of time', () => {
    const file = join(dir, 'records.jsonl');
    const [early, late] = [createAttempt('new', 'It broke.', 1), createAttempt('new', null, 2)];
    appendAttempts(file, [late]);
    appendAttempts(file, [early]);
    expect(readAttempts(file)).toEqual([early, late]);
    expect(readFileSync(file, 'utf8').split('\n')).toHaveLength(3);
  });
});

describe('readOutcome', () => {
  const exit = 'A command ended with 3.';
  const passed = { lesson: 'drbd', name: 'task a', passed: true, detail: '', seconds: 1 };
  const failed = { ...passed, passed: false, detail: 'It broke.\nMore.' };
  const stopped = { ...failed, name: 'runs to completion' };
  const drill = { drill: 'power-cut', outageSeconds: 9 };

  it.each<[string, SmokeResult[], Partial<Ending>, unknown]>([
    ['a pass', [passed, { ...passed, ...drill }], {}, { failure: null, drills: [drill] }],
    ['a failed case', [passed, failed], { failure: exit }, { failure: 'task a: It broke.' }],
    ['no results', [], {}, { failure: 'The smoke test has no results.' }],
    ['an error after the last case', [passed], { failure: exit }, { failure: exit }],
    ['slow boots', [passed], { failure: exit, speedProblem: 'Slow.' }, { failure: 'Slow.' }],
    ['an interruption', [passed, stopped], { failure: exit, isInterrupted: true }, null],
    [
      'a failure before an interruption',
      [failed, stopped],
      { failure: exit, isInterrupted: true },
      { failure: 'task a: It broke.' },
    ],
  ])('reads a smoke test with %s', (_, results, ending, expected) => {
    writeFileSync(join(dir, SMOKE_REPORT), JSON.stringify({ results }));
    const full = { dir, failure: null, isInterrupted: false, speedProblem: null, ...ending };
    expect(readOutcome({ report: 'smoke' }, job, full)).toEqual(expected);
  });

  it('does not pass a trial that is missing from its report', () => {
    const ending = { dir, failure: null, isInterrupted: false, speedProblem: null };
    expect(readOutcome({ report: 'scenario' }, job, ending)?.failure).toMatch(/no result/);
  });
});

describe('the plan', () => {
  const lab = createCourseStubLab('verify', 'pacemaker');
  const course = loadCourse(getCourseDir('pacemaker'), lab);

  /** Lists the lessons that become outstanding after a change to the lesson "web-server". */
  function listChanged(change: (lesson: Lesson) => Partial<Lesson>): string[] {
    const lessons = course.lessons.map((lesson) =>
      lesson.id === 'web-server' ? { ...lesson, ...change(lesson) } : lesson,
    );
    const [before, after] = [course, { ...course, lessons }].map((each) =>
      each.lessons.map((lesson) => JSON.stringify(describeLesson(lab, each, lesson))),
    );
    return lessons.filter((_, index) => before?.[index] !== after?.[index]).map(({ id }) => id);
  }

  it('repeats a lesson with a new solution, and those that build on it', () => {
    const changed = listChanged(({ tasks }) => ({
      tasks: tasks.map((task) => ({ ...task, solution: { ...task.solution, pcs: [] } })),
    }));
    expect(changed.slice(0, 3)).toEqual(['web-server', 'print-server', 'failover-policy']);
    expect(changed).not.toContain('nfs-export');
  });

  it('repeats only the lesson whose drills have changed', () => {
    expect(listChanged(() => ({ drills: [] }))).toEqual(['web-server']);
  });

  it('repeats nothing after a change to a text', () => {
    expect(listChanged(({ text }) => ({ text: { ...text, intro: '' } }))).toEqual([]);
  });

  it('has one job for each kind of content at each of its speeds', { tags: 'slow' }, () => {
    const ids = listRuns().flatMap(({ jobs }) => jobs.map(({ id }) => id));
    expect(new Set(ids).size).toBe(ids.length);
    const names = ['lesson:heartbeat/dopd', 'exam:production/ex436', 'scenario:drbd-web/control'];
    for (const name of [...names, 'incident:pacemaker/leftover-ban'])
      expect(ids).toEqual(expect.arrayContaining([`${name}@laptop`, `${name}@emulated`]));
  });
});
