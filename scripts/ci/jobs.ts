import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import { fileReference, parseReference } from '../../src/course/load/includes.ts';

/** A lesson or an incident that CI can test. */
interface Subject {
  readonly kind: 'lesson' | 'incident';
  /** COURSE/ID */
  readonly name: string;
  /** The prefixes of the paths that define the subject, relative to the repository. */
  readonly paths: readonly string[];
}

/** What CI tests on VMs after the first three lessons. .ci/run lists the formats of a job. */
interface Selection {
  readonly flavour: 'pcs' | 'crmsh';
  /** The job for the latest change, or undefined if the history of the clone shows no change. */
  readonly changed: string | undefined;
  /** The jobs for more recent changes, which CI leaves out because they are too slow. */
  readonly skipped: readonly string[];
  /** Another job, which the commit hash selects. */
  readonly sampled: string | undefined;
}

const git = (root: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity });

const formatJob = ({ kind, name }: Subject): string => `${kind}:${name}`;

/** Under emulation, the whole smoke test of these subjects does not fit into CI's 45 minutes. */
const isSlow = ({ name }: Subject): boolean =>
  name.startsWith('production/') ||
  [
    'pacemaker/fencing',
    'pacemaker/quorum',
    'load-balancing/lvs',
    'load-balancing/choosing-a-design',
  ].includes(name);

/** Returns a number that depends only on the hash of the repository's current commit. */
export const readSeed = (root: string): number =>
  Number.parseInt(git(root, 'rev-parse', 'HEAD').slice(0, 8), 16);

/** Selects the tool and the jobs. If a commit changed several subjects, the seed selects one. */
export function selectJobs(root: string, seed: number): Selection {
  const pick = (jobs: string[]) => jobs[Math.floor(seed / 2) % jobs.length];
  const subjects = readdirSync(join(root, 'lessons'))
    .filter((course) => existsSync(join(root, 'lessons', course, 'course.yaml')))
    .flatMap((course) => [...listLessons(root, course), ...listIncidents(root, course)]);
  const recent = findLastChanged(root, subjects);
  const changed = pick(recent.filter((subject) => !isSlow(subject)).map(formatJob));
  const others = ['host:debian13', ...subjects.flatMap(listSampledJobs)];
  return {
    flavour: seed % 2 === 0 ? 'pcs' : 'crmsh',
    changed,
    skipped: recent.filter(isSlow).map(formatJob),
    sampled: pick(others.filter((job) => job !== changed)),
  };
}

/** Lists a course's own lessons, except the three that CI always runs. */
function listLessons(root: string, course: string): Subject[] {
  const text = readFileSync(join(root, 'lessons', course, 'course.yaml'), 'utf8');
  const ids: string[] = parse(text).lessons;
  return ids
    .slice(course === 'pacemaker' ? 3 : 0)
    .filter((id) => !id.includes('/'))
    .map((id) => ({
      kind: 'lesson',
      name: `${course}/${id}`,
      paths: [
        `lessons/${course}/${id}/`,
        ...listIncludes(root, [`lessons/${course}/${id}/lesson.yaml`]),
      ],
    }));
}

function listIncidents(root: string, course: string): Subject[] {
  const dir = `lessons/${course}/incidents`;
  const shared = ['clusters.yaml', 'tickets.yaml'];
  return (existsSync(join(root, dir)) ? readdirSync(join(root, dir)) : [])
    .filter((file) => file.endsWith('.yaml') && !shared.includes(file))
    .map((file) => ({
      kind: 'incident',
      name: `${course}/${basename(file, '.yaml')}`,
      paths: listIncludes(
        root,
        [file, ...shared].map((name) => `${dir}/${name}`),
      ),
    }));
}

/** Lists the given files, and all files and named checks that they include. */
function listIncludes(root: string, files: readonly string[]): string[] {
  const paths = new Set(files);
  // The iteration also visits the paths that it adds.
  for (const path of paths) {
    if (!existsSync(join(root, path))) continue;
    const text = readFileSync(join(root, path), 'utf8');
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

/** Collects the changed subjects, newest commit first, until one is fast enough for CI. */
function findLastChanged(root: string, subjects: readonly Subject[]): Subject[] {
  // Without this setting, the oldest commit of a shallow clone would seem to add every file.
  const setting = ['-c', 'log.showRoot=false'];
  const log = git(root, ...setting, 'log', '--format=%x00', '--name-only', '--', 'lessons');
  const changed = new Set<Subject>();
  for (const files of log.split('\0')) {
    for (const subject of subjects)
      if (subject.paths.some((path) => files.includes(`\n${path}`))) changed.add(subject);
    if (![...changed].every(isSlow)) break;
  }
  return [...changed];
}

/** Lists the jobs of a subject that are short enough to follow the job for the latest change. */
function listSampledJobs(subject: Subject): string[] {
  const { kind, name } = subject;
  const job = formatJob(subject);
  // The solutions are listed twice, because only that job includes the undo steps and the drills.
  if (name.startsWith('pacemaker/'))
    return kind === 'lesson' ? [job, job, `hints:${name}`, `as-printed:${name}`] : [job];
  return kind === 'lesson' && !isSlow(subject) ? [job] : [];
}
