import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { estimateShardSeconds } from '../../src/app/smoke/sharding.ts';
import { createCourseStubLab } from '../../src/course/load/course-topology.ts';
import { fileReference, parseReference } from '../../src/course/load/includes.ts';
import { loadCourse } from '../../src/course/load/load.ts';
import { getCourseDir, listBuiltInCourses } from '../../src/course/model/courses.ts';
import type { Lesson } from '../../src/course/model/lesson.ts';
import { packageRoot } from '../../src/util/paths.ts';

/** A test that CI runs only after a change. */
export interface Job {
  /** The argument of `run_job` in .ci/run. */
  readonly name: string;
  /** The prefixes of the paths whose change selects the job, relative to the repository. */
  readonly paths: readonly string[];
  /** The estimated duration on a slow host with two cores and no KVM. */
  readonly minutes: number;
  /** Whether the job is a lesson with a drill. Every run has such a job. */
  readonly hasDrill?: boolean;
  /** Whether the job gets only the time that all other jobs leave. */
  readonly isExtra?: boolean;
}

/** The names of the jobs that a change concerns. */
interface Selection {
  readonly selected: readonly string[];
  /** The jobs that do not fit into the budget. */
  readonly omitted: readonly string[];
}

/**
 * The time for all jobs together. CI may take 45 minutes on a slow host. The steps that always run
 * take about 16 of them, and the remainder allows for errors in the estimates.
 */
export const BUDGET_MINUTES = 25;

/** A clone does not show which commits CI has tested before, so this many count as new. */
const RECENT_COMMITS = 100;

const DEFAULT_JOB = 'lesson:pacemaker/virtual-ip';

const buildInputs = ['src/', 'scripts/build/', 'package.json', 'package-lock.json'];

/** The jobs that belong to no course. `web-ui` counts only what it adds to the steps beside it. */
const generalJobs: readonly Job[] = [
  { name: 'web-ui', paths: [...buildInputs, 'test/e2e/web/', 'test/web/'], minutes: 5 },
  { name: 'package', paths: [...buildInputs, 'test/e2e/package.ts'], minutes: 3 },
  {
    name: 'memory-leaks',
    paths: ['src/web/page/', 'test/e2e/web/memory-leaks'],
    minutes: 9,
    isExtra: true,
  },
  { name: 'host:debian13', paths: ['src/lab/host/', 'test/e2e/host'], minutes: 14, isExtra: true },
];

const INCIDENT_MINUTES = 14;

/** Under emulation, these lessons and incidents take too long for CI, whatever their estimate. */
const TOO_SLOW_PATTERN =
  /:(production\/.*|pacemaker\/(fencing|quorum)|load-balancing\/(lvs|choosing-a-design))$/;

const git = (root: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity });

/** Returns a number that depends only on the hash of the repository's current commit. */
export const readSeed = (root: string): number =>
  Number.parseInt(git(root, 'rev-parse', 'HEAD').slice(0, 8), 16);

/** Lists the changed paths of each recent commit, newest commit first. */
export function readRecentChanges(root: string): string[][] {
  // Without this setting, the oldest commit of a shallow clone would seem to add every file.
  const setting = ['-c', 'log.showRoot=false'];
  const options = [`-${RECENT_COMMITS}`, '--format=%x00', '--name-only', '--no-renames'];
  return git(root, ...setting, 'log', ...options)
    .split('\0')
    .slice(1)
    .map((paths) => paths.split('\n').filter(Boolean));
}

/**
 * Selects the lesson with a drill that changed last, or else a default lesson. Then adds each other
 * changed job that still fits into the budget, newest change first.
 * @param changes The result of `readRecentChanges`.
 * @param seed Decides the order of the lessons and incidents that changed in the same commit.
 */
export function selectJobs(
  courseJobs: readonly Job[],
  changes: readonly (readonly string[])[],
  seed: number,
): Selection {
  const findLastChange = (job: Job): number =>
    changes.findIndex((files) => files.some((file) => job.paths.some((p) => file.startsWith(p))));
  const offset = seed % courseJobs.length;
  const changed = [...generalJobs, ...courseJobs.slice(offset), ...courseJobs.slice(0, offset)]
    .map((job) => ({ isExtra: false, ...job, age: findLastChange(job) }))
    .filter(({ age }) => age >= 0)
    .sort((a, b) => Number(a.isExtra) - Number(b.isExtra) || a.age - b.age);
  const lesson =
    changed.find(({ hasDrill, minutes }) => hasDrill && minutes <= BUDGET_MINUTES) ??
    courseJobs.find(({ name }) => name === DEFAULT_JOB);
  if (lesson === undefined) throw new Error(`The job ${DEFAULT_JOB} does not exist.`);

  const selected = [lesson.name];
  const omitted: string[] = [];
  let minutesLeft = BUDGET_MINUTES - lesson.minutes;
  for (const { name, minutes } of changed.filter(({ name }) => name !== lesson.name)) {
    if (minutes > minutesLeft) omitted.push(name);
    else {
      selected.push(name);
      minutesLeft -= minutes;
    }
  }
  return { selected, omitted };
}

/** Lists the jobs for the lessons and incidents of the built-in courses. */
export const listCourseJobs = (): Job[] =>
  listBuiltInCourses()
    .flatMap((course) => [...listLessonJobs(course), ...listIncidentJobs(course)])
    .map((job) => (TOO_SLOW_PATTERN.test(job.name) ? { ...job, minutes: Infinity } : job));

function listLessonJobs(courseName: string): Job[] {
  const course = loadCourse(getCourseDir(courseName), createCourseStubLab('ci', courseName));
  const estimateMinutes = (lesson: Lesson): number => estimateShardSeconds(course, [lesson]) / 60;
  return course.lessons.flatMap((lesson): Job[] => {
    const target = `${courseName}/${lesson.id}`;
    const dir = `lessons/${target}/`;
    // The course has borrowed this lesson from another one.
    if (!existsSync(join(packageRoot, dir))) return [];
    const smoke = {
      name: `lesson:${target}`,
      paths: [dir, ...listIncludes([`${dir}lesson.yaml`])],
      minutes: estimateMinutes(lesson),
      hasDrill: lesson.drills.some(({ fault }) => fault),
    };
    if (courseName !== 'pacemaker') return [smoke];
    const extra = { minutes: estimateMinutes({ ...lesson, drills: [] }), isExtra: true };
    return [
      smoke,
      { name: `hints:${target}`, paths: [`${dir}lesson.yaml`], ...extra },
      { name: `as-printed:${target}`, paths: [`${dir}lesson.md`], ...extra },
    ];
  });
}

function listIncidentJobs(course: string): Job[] {
  const dir = `lessons/${course}/incidents`;
  const shared = ['clusters.yaml', 'tickets.yaml'];
  return (existsSync(join(packageRoot, dir)) ? readdirSync(join(packageRoot, dir)) : [])
    .filter((file) => file.endsWith('.yaml') && !shared.includes(file))
    .map((file) => ({
      name: `incident:${course}/${basename(file, '.yaml')}`,
      paths: listIncludes([file, ...shared].map((name) => `${dir}/${name}`)),
      minutes: INCIDENT_MINUTES,
    }));
}

/** Lists the given files, and all files and named checks that they include. */
function listIncludes(files: readonly string[]): string[] {
  const paths = new Set(files);
  // The iteration also visits the paths that it adds.
  for (const path of paths) {
    if (!existsSync(join(packageRoot, path))) continue;
    const text = readFileSync(join(packageRoot, path), 'utf8');
    const add = (subdir: string, reference = ''): void => {
      const { course = path.split('/')[1], name } = parseReference(reference);
      paths.add(`lessons/${course}/${subdir}/${name}`);
    };
    for (const [, , reference] of text.matchAll(fileReference)) add('files', reference);
    for (const [, reference] of text.matchAll(/\buse: ([\w/-]+)/g))
      add('checks', `${reference}.yaml`);
  }
  return [...paths];
}
