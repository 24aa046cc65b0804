import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultFlavour, getBoxName, hashImageInputs } from '../../src/app/images/identity.ts';
import {
  buildImageTarget,
  describeExamStart,
  describeStart,
} from '../../src/app/incidents/prepare.ts';
import { hashConditions } from '../../src/app/scenarios/run.ts';
import { createCourseStubLab } from '../../src/course/load/course-topology.ts';
import { loadExams } from '../../src/course/load/exams.ts';
import { loadIncidents } from '../../src/course/load/incidents.ts';
import { loadCourse } from '../../src/course/load/load.ts';
import { listTasksAndChallenge } from '../../src/course/model/challenge.ts';
import { getCourseDir, listBuiltInCourses } from '../../src/course/model/courses.ts';
import type { Flavour } from '../../src/course/model/flavours.ts';
import type { Incident } from '../../src/course/model/incident.ts';
import type { Course, Lesson } from '../../src/course/model/lesson.ts';
import { listParts } from '../../src/course/progress/parts.ts';
import { listBuiltInScenarios, loadScenario } from '../../src/course/scenario/load.ts';
import type { Lab } from '../../src/lab/state/lab.ts';
import { packageRoot } from '../../src/util/paths.ts';
import type { Job, Speed } from './records.ts';

// Lists everything that a release must have passed, and the commands that test it.

/** What the commands of a run get from the driver. */
export interface RunInputs {
  /** The words that run halab in the run's lab, at the run's speed. */
  readonly halab: readonly string[];
  readonly labName: string;
  /** An empty directory for the reports. */
  readonly dir: string;
  /** The jobs of the run that are outstanding. */
  readonly jobs: readonly Job[];
}

/** One or more jobs that share a lab. */
export interface Run {
  readonly name: string;
  readonly speed: Speed;
  readonly tool: Flavour | null;
  readonly jobs: readonly Job[];
  /** The report that the commands write to `dir`. Without one, their exit codes decide. */
  readonly report: 'smoke' | 'scenario' | null;
  readonly listCommands: (inputs: RunInputs) => (readonly string[])[];
}

/** Two runs cover both speeds, both tools and two seeds. */
const PROFILES = [
  { speed: 'laptop', tool: 'pcs', seed: 1 },
  { speed: 'emulated', tool: 'crmsh', seed: 2 },
] as const;
type Profile = (typeof PROFILES)[number];

/** A longer run would hold up its shard, and a shorter one would repeat the set-up checks. */
const TRIALS_PER_RUN = 10;
const PLAN_LAB_NAME = 'verify';

export const SMOKE_REPORT = 'smoke.json';

const hashContent = (...content: unknown[]): string =>
  createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, 16);

/** Returns the NAME of KIND:PARENT/NAME@SPEED. */
export const getShortName = ({ id }: Job): string => id.replace(/^.*[:/]|@.*$/g, '');

function defineSmoke(
  kind: 'lesson' | 'incident' | 'exam',
  course: string,
  id: string,
  { speed, tool, seed }: Profile,
  content: unknown,
): Run {
  const name = `${kind}:${course}/${id}@${speed}`;
  const selection = kind === 'lesson' ? [] : [`--${kind}s`, `--seed=${seed}`];
  return {
    ...{ name, speed, tool, report: 'smoke' },
    jobs: [{ id: name, hash: hashContent(content) }],
    listCommands: ({ halab, dir }) => [
      [
        ...[...halab, 'smoke', `--course=${course}`, `--flavour=${tool}`, ...selection],
        ...['--reporter=tap', `--reporter=json:${join(dir, SMOKE_REPORT)}`, id],
      ],
    ],
  };
}

/** Returns what the smoke test of a lesson depends on. That excludes its text and its hints. */
export function describeLesson(lab: Lab, course: Course, lesson: Lesson): unknown {
  const { entry, drills, memory, machines } = lesson;
  const start = hashImageInputs(lab, { course, lesson, flavour: defaultFlavour });
  const tasks = listTasksAndChallenge(lesson).map((task) => ({ ...task, title: '', hints: [] }));
  return [start, memory, machines, entry, tasks, drills];
}

function describeIncident(lab: Lab, course: Course, incident: Incident): unknown {
  const { title, level, hints, ticket, cluster, debrief, ...rest } = incident;
  const start = hashImageInputs(lab, buildImageTarget(course, describeStart(lab, incident)));
  return [start, rest, ticket.symptom, { ...cluster, description: '' }, debrief.evidence];
}

export function loadBuiltInCourse(name: string): { lab: Lab; course: Course } {
  const lab = createCourseStubLab(PLAN_LAB_NAME, name);
  return { lab, course: loadCourse(getCourseDir(name), lab) };
}

function listCourseRuns(name: string): Run[] {
  const { lab, course } = loadBuiltInCourse(name);
  const courseDir = getCourseDir(name);
  const lessonIds = course.lessons.map(({ id }) => id);
  const source = { courseDir, lessonIds, topology: lab.state.topology, variables: lab.variables };
  // The course that owns a borrowed lesson tests it.
  const lessons = course.lessons.filter(({ id }) => existsSync(join(courseDir, id)));
  return PROFILES.flatMap((profile) => [
    ...lessons.map((lesson) =>
      defineSmoke('lesson', name, lesson.id, profile, describeLesson(lab, course, lesson)),
    ),
    ...loadIncidents(source, profile.seed).map((incident) =>
      defineSmoke('incident', name, incident.id, profile, describeIncident(lab, course, incident)),
    ),
    ...loadExams(source, profile.seed).map((exam) =>
      defineSmoke('exam', name, exam.id, profile, [
        hashImageInputs(lab, buildImageTarget(course, describeExamStart(lab, exam))),
        [exam.solution, exam.mistakes, exam.objectives.map(({ criteria }) => criteria)],
        exam.incidents.map(({ incident }) => describeIncident(lab, course, incident)),
      ]),
    ),
  ]);
}

function listScenarioRuns(name: string, speed: Speed): Run[] {
  const scenario = loadScenario(name);
  // The repair matters only to a trial with a known limit.
  const conditions = hashConditions({ ...scenario, repair: [] }, PLAN_LAB_NAME);
  const allJobs = scenario.trials.map(({ title, ...trial }) => {
    const limits = scenario.limits
      .filter(({ trials }) => trials.includes(trial.id))
      .map(({ trials, reason, ...limit }) => limit);
    const repair = limits.length > 0 ? scenario.repair : [];
    const hash = hashContent(conditions, trial, limits, repair);
    return { id: `scenario:${name}/${trial.id}@${speed}`, hash };
  });
  return Array.from({ length: Math.ceil(allJobs.length / TRIALS_PER_RUN) }, (_, index) => ({
    ...{ name: `scenario:${name}/part-${index + 1}@${speed}`, speed, tool: null },
    report: 'scenario',
    jobs: allJobs.slice(index * TRIALS_PER_RUN, (index + 1) * TRIALS_PER_RUN),
    listCommands: ({ halab, dir, jobs }) => [
      [
        ...[...halab, 'scenario', 'run', name, '--no-keep', `--output=${dir}`],
        `--trial=${jobs.map(getShortName).join(',')}`,
      ],
    ],
  }));
}

/** Returns the content of the tracked files below some paths. */
const readTrackedFiles = (paths: readonly string[]): string[] =>
  execFileSync('git', ['ls-files', '--', ...paths], { cwd: packageRoot, encoding: 'utf8' })
    .split('\n')
    .filter(Boolean)
    .map((file) => readFileSync(join(packageRoot, file), 'utf8'));

const runScript = (file: string, ...args: string[]): string[] => [process.execPath, file, ...args];
const vitest = runScript('node_modules/vitest/vitest.mjs', 'run');

/** Lists the tests that run only once. Each depends on the box, its own files and its lessons. */
function listSingleRuns(): Run[] {
  const { lab, course } = loadBuiltInCourse('pacemaker');
  const core = listParts(course)[0]?.lessons ?? [];
  const firstLessons = core.slice(0, 3);
  const describeAll = (lessons: readonly Lesson[]) =>
    lessons.map((lesson) => describeLesson(lab, course, lesson));
  const define = (
    id: string,
    paths: readonly string[],
    listCommands: Run['listCommands'],
    content: unknown = describeAll(firstLessons),
  ): Run => {
    const name = `test:${id}@emulated`;
    const hash = hashContent(getBoxName(lab), readTrackedFiles(paths), content);
    const jobs = [{ id: name, hash }];
    return { name, speed: 'emulated', tool: null, report: null, jobs, listCommands };
  };
  return [
    define('package', ['test/e2e/package.ts'], () => [runScript('test/e2e/package.ts')], null),
    define('demo', ['scenarios/demo'], ({ halab }) => [[...halab, 'demo']], null),
    define(
      'core-as-printed',
      ['scripts/as-printed.ts'],
      ({ halab, labName }) => [
        [...halab, 'up'],
        // This saves the start of the first lesson. Without it, a reset would recreate the VMs.
        [...halab, 'learn'],
        runScript('scripts/as-printed.ts', `--lab=${labName}`, ...core.map(({ id }) => id)),
      ],
      [describeAll(core), core.map(({ text }) => text)],
    ),
    define('chaos', ['scripts/chaos.ts', 'scripts/audit'], ({ labName }) => [
      runScript('scripts/chaos.ts', `--lab=${labName}`, '--seed=1', '--minutes=20', '--fencing'),
    ]),
    define('classroom', ['test/e2e/web/classroom*'], () => [
      ['npm', 'run', 'build'],
      // A SIGTERM to "npm run e2e:desk" would not reach Vitest.
      [...vitest, '--config=test/e2e/web/vitest.config.ts', '--project=vms', 'classroom'],
    ]),
    define('minimal-host', ['test/e2e/host.ts', 'test/e2e/host'], () => [
      runScript('test/e2e/host.ts', 'minimal'),
    ]),
    define('arm64', ['vagrant/box', 'vagrant/builder'], ({ halab }) => [
      ['env', 'HALAB_ARCH=arm64', ...halab, 'smoke', ...firstLessons.map(({ id }) => id)],
    ]),
    define('kvm', ['test/e2e/kvm.ts', 'test/e2e/kvm'], () => [runScript('test/e2e/kvm.ts')]),
    define('kubernetes', ['test/e2e/kubernetes', 'deploy'], ({ halab, dir }) => [
      [...halab, 'image', 'build', 'virtual-ip'],
      ['deploy/build-image.sh', join(dir, 'halab.tar'), 'virtual-ip'],
      runScript('test/e2e/kubernetes/classroom.ts', join(dir, 'halab.tar')),
    ]),
  ];
}

/** Lists all runs. A run comes after those that build the lab images from which it starts. */
export const listRuns = (): Run[] => [
  ...listBuiltInCourses().flatMap(listCourseRuns),
  ...listBuiltInScenarios().flatMap((name) => listScenarioRuns(name, 'emulated')),
  ...listScenarioRuns('drbd-web', 'laptop'),
  ...listSingleRuns(),
];
