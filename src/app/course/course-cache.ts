import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import type { CourseTarget } from '../../course/load/load.ts';
import { getCourseDir } from '../../course/model/courses.ts';
import { expandHalabInCourse } from '../../course/model/halab-placeholder.ts';
import type { Course } from '../../course/model/lesson.ts';
import { readText } from '../../course/yaml/read-text.ts';
import { createScenarioLabError, runsScenario } from '../../lab/state/layout.ts';
import { normalizeTopology, type Topology } from '../../lab/state/topology.ts';
import { writeFileDurably } from '../../util/durable-file.ts';
import { usageError } from '../../util/errors.ts';
import { getHalabHome, makeDir } from '../../util/paths.ts';
import { decodeUtf8, readRegularFile } from '../../util/read-file.ts';

// Loading a course (YAML, schema validation, lesson text) takes about half a second. The result is
// cached as JSON, which loads 100 times faster and needs neither yaml nor zod. The cache holds only
// data; nothing in it runs on the host.
// Entries are validated by content hash, not by mtime and size: an author can save twice within one
// clock tick, and hashing the files takes only 3 ms.

/** The parts of a lab that determine its course. */
interface CourseLab extends CourseTarget {
  readonly state: {
    readonly name: string;
    readonly course: string;
    readonly purpose?: string | undefined;
    readonly pendingClone?: unknown;
    readonly topology: Topology;
  };
}

/** There is one entry per combination of course, lab variables and halab version. */
const MAX_CACHE_ENTRIES = 8;

/** Upper limit for one cache entry. A real course takes a few megabytes at most. */
const MAX_ENTRY_BYTES = 16 * 1024 * 1024;

/** Returns the directory of the course cache under HALAB_HOME. */
export const getCourseCacheDir = (): string => join(getHalabHome(), 'cache', 'courses');

/**
 * Loads the course that a lab uses, and sets `course.memory` to the memory of its smallest node.
 * @throws LessonError listing every problem in the course.
 * @throws HalabError (exit 2) if the lab belongs to a scenario, or if the course does not exist or
 * declares another topology than the lab has.
 */
export async function loadLabCourse(lab: CourseLab): Promise<Course> {
  const { name, pendingClone } = lab.state;
  // A scenario with "from" solves lessons while it builds its image.
  if (runsScenario(lab.state) && !pendingClone) throw createScenarioLabError(name);
  const nodes = lab.machines.filter(({ role }) => role === 'node');
  const memory = Math.min(...nodes.map(({ memoryMiB }) => memoryMiB));
  const cached = await loadCachedCourse(getCourseDir(lab.state.course), lab);
  // Expanded after the cache, which labs with different names share.
  return { ...expandHalabInCourse(cached, name), memory };
}

/**
 * Loads the course in `dir`. Uses the parsed copy in the disk cache if none of the course's files
 * has changed. If the cache cannot be read or written, the course is parsed from its files instead.
 * @throws LessonError listing every problem in the course.
 */
export async function loadCachedCourse(dir: string, lab: CourseLab): Promise<Course> {
  const file = join(getCourseCacheDir(), `${computeCacheKey(dir, lab)}.json`);
  const cached = readCacheEntry(file);
  if (cached !== null) return cached;
  await assertSameTopology(dir, lab);
  const { loadCourse } = await import('../../course/load/load.ts');
  const fileHashes: Record<string, string> = {};
  const course = loadCourse(dir, lab, (path, report) => {
    const text = readText(path, report);
    // Hash the text that was read. The file may change before loading has finished.
    if (text !== null) fileHashes[resolve(path)] = sha256(text);
    return text;
  });
  writeCacheEntry(file, course, fileHashes);
  return course;
}

/** Throws a HalabError (exit 2) if the course's topology has changed since the lab was created. */
async function assertSameTopology(dir: string, { state }: CourseLab): Promise<void> {
  const { readCourseTopology } = await import('../../course/load/course-topology.ts');
  const declared = normalizeTopology(readCourseTopology(dir));
  if (isDeepStrictEqual(declared, normalizeTopology(state.topology))) return;
  const { formatRecreateCommands } = await import('../../lab/state/lab.ts');
  throw usageError(
    `The course "${state.course}" now declares a different topology than the lab "${state.name}" has.`,
    `Recreate the lab (this deletes its progress): ${formatRecreateCommands(state)}`,
  );
}

const sha256 = (text: string | Buffer): string => createHash('sha256').update(text).digest('hex');

/**
 * Returns the hash that is used as the name of a course's cache file. The inputs of the hash are
 * the course directory, the lab's topology, VMs and template variables, and the course loader's
 * source code.
 */
function computeCacheKey(dir: string, { state, machines, variables }: CourseLab): string {
  const inputs = [resolve(dir), state.topology, machines, variables, getLoaderHash()];
  return sha256(JSON.stringify(inputs)).slice(0, 32);
}

/** The source directories that determine how a course is loaded. A test verifies this list. */
const LOADER_DIRS = ['course', 'trial/faults', 'checks', 'cluster/stacks'];

/** The loader hash of a bundled build, defined by scripts/build/cli.ts. */
declare const bundledLoaderHash: string | undefined;

/** Computed once, because a process never reloads its modules. */
let memoizedLoaderHash: string | null = null;

/**
 * Returns a hash of the course loader's source code, so that a code change invalidates cached
 * courses. The package version is not enough, because it does not change during development.
 */
export function getLoaderHash(): string {
  if (typeof bundledLoaderHash === 'string') return bundledLoaderHash;
  memoizedLoaderHash ??= hashLoaderSources();
  return memoizedLoaderHash;
}

function hashLoaderSources(): string {
  const sourceDir = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
  const hash = createHash('sha256').update(readFileSync(join(dirname(sourceDir), 'package.json')));
  for (const file of listLoaderFiles(sourceDir))
    hash.update(`\n${file}\n`).update(readFileSync(join(sourceDir, file)));
  return hash.digest('hex');
}

/**
 * Lists the source files of the course loader (the files under LOADER_DIRS), as sorted paths
 * relative to `sourceDir`.
 */
export const listLoaderFiles = (sourceDir: string): string[] =>
  LOADER_DIRS.flatMap((dir) =>
    readdirSync(join(sourceDir, dir), { recursive: true, encoding: 'utf8' }).map((name) =>
      join(dir, name),
    ),
  )
    .filter((name) => /(?<!\.d)\.(?:[jt]s|json)$/.test(name))
    .sort();

/**
 * Reads a parsed course from a cache file. Returns null if the file is missing, corrupt or writable
 * by another user. Also returns null if a lesson file has changed since the course was cached.
 */
function readCacheEntry(file: string): Course | null {
  try {
    if (!isPrivate(dirname(file)) || !isPrivate(file)) return null;
    const text = decodeUtf8(readRegularFile(file, MAX_ENTRY_BYTES));
    const end = text.indexOf('\n');
    const content = text.slice(end + 1);
    const { fileHashes, contentHash } = JSON.parse(text.slice(0, end)) as {
      fileHashes: Record<string, string>;
      contentHash: string;
    };
    if (sha256(content) !== contentHash) return null;
    for (const [path, expected] of Object.entries(fileHashes)) {
      const current = readText(path, () => undefined);
      if (current === null || sha256(current) !== expected) return null;
    }
    return JSON.parse(content) as Course;
  } catch {
    // Treat every failure as a cache miss. The entry is then rewritten.
    return null;
  }
}

/**
 * Returns true if the path is not a symlink, belongs to this user and is not writable by others.
 * Lesson scripts run as root in the VMs, so another user must not be able to plant a cache entry.
 */
function isPrivate(path: string): boolean {
  const stats = lstatSync(path);
  return !stats.isSymbolicLink() && stats.uid === process.getuid?.() && (stats.mode & 0o022) === 0;
}

/**
 * Writes a cache entry atomically. Failures are ignored, because they only cause a later cache
 * miss.
 */
function writeCacheEntry(file: string, course: Course, fileHashes: Record<string, string>): void {
  const dir = dirname(file);
  try {
    makeDir(dir);
    if (!isPrivate(dir)) return;
    const content = JSON.stringify(course);
    const header = JSON.stringify({ fileHashes, contentHash: sha256(content) });
    writeFileDurably(file, `${header}\n${content}`, { mode: 0o600 });
    evictOldEntries(dir);
  } catch {
    // The disk is full or read-only.
  }
}

/**
 * Deletes all but the newest MAX_CACHE_ENTRIES files in the cache directory. Old files are left
 * over from earlier halab versions, destroyed labs or interrupted writes.
 */
function evictOldEntries(dir: string): void {
  const files = readdirSync(dir).map((name) => join(dir, name));
  const entries = files.flatMap((file) => {
    const stats = statSync(file, { throwIfNoEntry: false });
    return stats === undefined ? [] : [{ file, time: stats.mtimeMs }];
  });
  for (const { file } of entries.toSorted((a, b) => b.time - a.time).slice(MAX_CACHE_ENTRIES))
    rmSync(file, { force: true });
}
