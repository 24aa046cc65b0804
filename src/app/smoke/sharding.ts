import { listTasksAndChallenge } from '../../course/model/challenge.ts';
import type { Course, Fault, Lesson, Task } from '../../course/model/lesson.ts';
import { getLesson } from '../../course/progress/pick.ts';
import {
  getLessonsNeedingMoreMemory,
  getPrerequisites,
  hasEnoughMachines,
} from '../../course/progress/progress.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';

/** One of `count` parts of a course, for splitting a run across CI jobs. `index` starts at 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/**
 * Selects the lessons to test, in course order. If `names` is empty, selects every lesson for which
 * the lab has enough VMs. If `shard` is given, such as part 1 of 2, splits the selected lessons and
 * returns only that part.
 * @throws HalabError (exit 2) if a lesson or the shard does not exist, or if a selected lesson
 * needs more VMs or more memory.
 */
export function selectLessons(
  course: Course,
  names: readonly string[],
  shard: Shard | null = null,
): readonly Lesson[] {
  const namedLessons = names.map((name) => getLesson(course, name));
  const runnable = course.lessons.filter((lesson) => hasEnoughMachines(course, lesson));
  const oversizedLesson = namedLessons.find((lesson) => !runnable.includes(lesson));
  if (oversizedLesson !== undefined)
    throw usageError(
      `The lesson "${oversizedLesson.id}" needs a lab of ${oversizedLesson.machines} VMs, but this run has fewer.`,
      halabCommand(null, `smoke --machines ${oversizedLesson.machines}`),
    );
  const selected =
    namedLessons.length === 0
      ? runnable
      : runnable.filter((lesson) => namedLessons.includes(lesson));
  // Fail instead of skipping these lessons: the point of a run with less memory is to prove that
  // they pass with it.
  const needingMemory = getLessonsNeedingMoreMemory(course).filter((lesson) =>
    selected.includes(lesson),
  );
  const requiredMiB = Math.max(...needingMemory.map(({ memory = 0 }) => memory));
  const largestLesson = needingMemory.find(({ memory }) => memory === requiredMiB);
  if (largestLesson !== undefined)
    throw usageError(
      `The lesson "${largestLesson.id}" needs ${requiredMiB} MiB of memory per node, but the nodes in this run have only ${course.memory} MiB.`,
      halabCommand(null, `smoke --course ${course.name} --memory ${requiredMiB}`),
    );
  if (shard === null) return selected;
  const shards = splitIntoShards(course, selected, shard.count);
  const part = shards[shard.index - 1];
  if (part === undefined) {
    throw usageError(
      `The --shard option asks for too many shards. The selected lessons can be split into at most ${shards.length} shards.`,
      halabCommand(null, `smoke --shard 1/${shards.length}`),
    );
  }
  return part;
}

/**
 * Estimated durations in seconds, measured under emulation with two labs sharing two cores. A task
 * takes `task` plus `shareOfTimeout` times its timeout, because tasks with long timeouts tend to be
 * slow. `restore` is an undo step that ends with a checkpoint restore.
 */
const estimatedSeconds = { machines: 75, task: 2, shareOfTimeout: 0.17, undo: 9, restore: 30 };

/**
 * Estimated drill durations in seconds, by fault. A power cut includes a boot, while a stopped
 * resource restarts quickly.
 */
const drillSeconds: Readonly<Partial<Record<Fault['kind'] | 'cold-start', number>>> = {
  'cold-start': 240,
  'power-off': 115,
  'stop-resource': 25,
};
const defaultDrillSeconds = 105;

type Shards = readonly (readonly Lesson[])[];

/**
 * Splits lessons into at most `count` groups (shards). The split minimises the estimated duration
 * of the slowest shard.
 *
 * Each shard holds consecutive lessons, because lessons build on each other. For example, a shard
 * with only lessons 1 and 3 might have to solve lesson 2 anyway.
 */
export function splitIntoShards(course: Course, lessons: readonly Lesson[], count: number): Shards {
  // Memoize, because the same suffix recurs for every way of splitting the lessons before it.
  const cache = new Map<string, Split>();
  const splitCached = (from: number, shardCount: number): Split => {
    const key = `${from} ${shardCount}`;
    const split = cache.get(key) ?? findBestSplit(from, shardCount);
    cache.set(key, split);
    return split;
  };
  const findBestSplit = (from: number, shardCount: number): Split => {
    const remaining = lessons.slice(from);
    let best: Split = {
      shards: [remaining],
      longestSeconds: estimateShardSeconds(course, remaining),
    };
    if (shardCount <= 1) return best;
    for (let to = from + 1; to < lessons.length; to++) {
      const first = lessons.slice(from, to);
      const seconds = estimateShardSeconds(course, first);
      // A longer first shard can only be worse.
      if (seconds > best.longestSeconds) break;
      const rest = splitCached(to, shardCount - 1);
      const longestSeconds = Math.max(seconds, rest.longestSeconds);
      const shards = [first, ...rest.shards];
      // On a tie, prefer more shards: a user who asks for three expects work in each.
      if (
        longestSeconds < best.longestSeconds ||
        (longestSeconds === best.longestSeconds && shards.length > best.shards.length)
      )
        best = { shards, longestSeconds };
    }
    return best;
  };
  return splitCached(0, count).shards;
}

/** A split into shards, with the estimated duration of the longest. */
interface Split {
  readonly shards: Shards;
  readonly longestSeconds: number;
}

/**
 * Distributes lessons among parallel labs so that all labs finish at about the same time. The
 * algorithm first gives each lab a group of consecutive lessons. It then moves or swaps single
 * lessons for as long as the estimated total time decreases. The estimate takes into account that
 * the labs boot one after another.
 */
export function distributeAmongLabs(
  course: Course,
  lessons: readonly Lesson[],
  labs: number,
): Shards {
  const estimateFinishTimes = (shards: Shards): number[] =>
    shards.map(
      (part, index) => estimateShardSeconds(course, part) + index * estimatedSeconds.machines,
    );
  let shards = splitIntoShards(course, lessons, labs);
  for (;;) {
    const times = estimateFinishTimes(shards);
    const longestSeconds = Math.max(...times);
    const from = shards[times.indexOf(longestSeconds)] ?? [];
    const best = listSingleMoves(course, shards, from)
      .filter((moved) => moved.every(({ length }) => length > 0))
      .map((moved) => ({ moved, longest: Math.max(...estimateFinishTimes(moved)) }))
      .reduce(
        (bestSoFar, candidate) => (candidate.longest < bestSoFar.longest ? candidate : bestSoFar),
        {
          moved: shards,
          longest: longestSeconds,
        },
      );
    if (best.longest === longestSeconds) return shards;
    shards = best.moved;
  }
}

/**
 * Lists every way to redistribute lessons among shards (groups of lessons) in one step. A step
 * either moves one lesson from `sourceShard` to another shard, or swaps one lesson between
 * `sourceShard` and another shard.
 */
const listSingleMoves = (
  course: Course,
  shards: Shards,
  sourceShard: readonly Lesson[],
): Shards[] =>
  sourceShard.flatMap((outgoing) =>
    shards
      .filter((targetShard) => targetShard !== sourceShard)
      .flatMap((targetShard) =>
        [null, ...targetShard].map((incoming) =>
          shards.map((part) => {
            if (part === sourceShard) return swapLesson(course, sourceShard, outgoing, incoming);
            return part === targetShard
              ? swapLesson(course, targetShard, incoming, outgoing)
              : part;
          }),
        ),
      ),
  );

/**
 * Returns a copy of a list of lessons, with one lesson removed and another lesson added. The copy
 * is sorted in course order. If `removed` is null, nothing is removed. If `added` is null, nothing
 * is added.
 */
const swapLesson = (
  course: Course,
  shard: readonly Lesson[],
  removed: Lesson | null,
  added: Lesson | null,
): Lesson[] =>
  course.lessons.filter(
    (lesson) => lesson === added || (lesson !== removed && shard.includes(lesson)),
  );

/**
 * Estimates how many seconds one lab needs to test the given lessons. The estimate includes booting
 * the VMs and running the solutions of prerequisite lessons.
 */
export function estimateShardSeconds(course: Course, lessons: readonly Lesson[]): number {
  const prerequisites = new Set(lessons.flatMap((lesson) => getPrerequisites(course, lesson)));
  const prerequisiteTasks = [...prerequisites]
    .filter((lesson) => !lessons.includes(lesson))
    .flatMap(({ tasks }) => tasks.filter(({ exercise }) => !exercise));
  return lessons.reduce(
    (sum, lesson) => sum + estimateLessonSeconds(lesson),
    estimatedSeconds.machines + estimateTaskSeconds(prerequisiteTasks),
  );
}

function estimateLessonSeconds(lesson: Lesson): number {
  const { drills } = lesson;
  const tasks = listTasksAndChallenge(lesson);
  const undos = tasks.flatMap(({ undo }) => undo);
  const restoreCount = undos.filter(({ redo }) => redo === undefined).length;
  return (
    estimateTaskSeconds(tasks) +
    restoreCount * estimatedSeconds.restore +
    (undos.length - restoreCount) * estimatedSeconds.undo +
    drills.reduce(
      (sum, { fault }) => sum + (drillSeconds[fault?.kind ?? 'cold-start'] ?? defaultDrillSeconds),
      0,
    )
  );
}

const estimateTaskSeconds = (tasks: readonly Task[]): number =>
  tasks.reduce(
    (sum, { timeoutSeconds }) =>
      sum + estimatedSeconds.task + estimatedSeconds.shareOfTimeout * timeoutSeconds,
    0,
  );
