import type { Course, Drill, Lesson, Task } from '../../course/lesson.ts';
import { lessonCalled } from '../../course/pick.ts';
import { hasMachines, lessonsBefore, shortOfMemory } from '../../course/progress.ts';
import { usageError } from '../../util/errors.ts';

/** One of several parts of a course, for a run that has not the time for all of it: the first is 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/**
 * The lessons to play, in the course's order: those named, or all that the lab has the machines for,
 * or the part of them that is asked for.
 * @throws HalabError (exit 2) for a lesson or a part that there is none of, or a lesson that needs a larger lab.
 */
export function lessonsToPlay(
  course: Course,
  named: readonly string[],
  shard: Shard | null = null,
): readonly Lesson[] {
  const meant = named.map((name) => lessonCalled(course, name));
  const playable = course.lessons.filter((lesson) => hasMachines(course, lesson));
  const large = meant.find((lesson) => !playable.includes(lesson));
  if (large !== undefined)
    throw usageError(
      `The lesson "${large.id}" needs a lab of three machines.`,
      'halab smoke --machines 3',
    );
  const wanted =
    meant.length === 0 ? playable : playable.filter((lesson) => meant.includes(lesson));
  // Not left out, as those for three machines are: who asks for small machines wants to know that the lessons pass on them.
  const short = shortOfMemory(course).filter((lesson) => wanted.includes(lesson));
  const most = Math.max(...short.map(({ memory = 0 }) => memory));
  const largest = short.find(({ memory }) => memory === most);
  if (largest !== undefined)
    throw usageError(
      `The lesson "${largest.id}" needs ${most} MiB of memory in each machine, not ${course.memory}.`,
      `halab smoke --course ${course.name} --memory ${most}`,
    );
  if (shard === null) return wanted;
  const parts = inParts(course, wanted, shard.count);
  const part = parts[shard.index - 1];
  if (part === undefined) {
    throw usageError(
      `These lessons make ${parts.length} parts and no more.`,
      `halab smoke --shard 1/${parts.length}`,
    );
  }
  return part;
}

/**
 * What each thing took in seconds, on two cores under emulation that two labs shared: a task as much of its `within` and
 * something besides, since what may take long mostly does; `restored` is an undo step after which the machines go back
 * to a checkpoint.
 */
const takes = { machines: 75, task: 2, ofWithin: 0.17, undo: 9, restored: 30 };

/** And a drill, by its fault: after a power cut a machine must boot, and a stopped resource is soon started again. */
const drillTakes: Readonly<Partial<Record<Drill['fault']['kind'], number>>> = {
  'power-off': 115,
  'stop-resource': 25,
};
const otherDrillTakes = 105;

type Parts = readonly (readonly Lesson[])[];

/**
 * Divides lessons into so many parts of neighbours, since one stands on the other, such that the longest
 * part is as short as can be. A part that begins in the middle must first solve what it stands on. There are
 * no more parts than lessons.
 */
export function inParts(course: Course, lessons: readonly Lesson[], count: number): Parts {
  // Each rest of the lessons comes up again and again, once for each way to divide what is before it.
  const known = new Map<string, Divided>();
  const divided = (from: number, into: number): Divided => {
    const key = `${from} ${into}`;
    const found = known.get(key) ?? shortest(from, into);
    known.set(key, found);
    return found;
  };
  const shortest = (from: number, into: number): Divided => {
    const all = lessons.slice(from);
    let best: Divided = { parts: [all], longest: secondsOf(course, all) };
    if (into <= 1) return best;
    for (let to = from + 1; to < lessons.length; to++) {
      const first = lessons.slice(from, to);
      const seconds = secondsOf(course, first);
      // It only grows from here.
      if (seconds > best.longest) break;
      const rest = divided(to, into - 1);
      const longest = Math.max(seconds, rest.longest);
      const parts = [first, ...rest.parts];
      // Of equals the one with more parts: somebody who asks for three expects something in each.
      if (longest < best.longest || (longest === best.longest && parts.length > best.parts.length))
        best = { parts, longest };
    }
    return best;
  };
  return divided(0, count).parts;
}

/** Parts, and how many seconds the longest of them takes. */
interface Divided {
  readonly parts: Parts;
  readonly longest: number;
}

/**
 * Shares lessons among labs that play side by side, come up one after another, and should be done at the same time:
 * parts of neighbours, of which single lessons are moved or exchanged for as long as that helps.
 */
export function sharedByLabs(course: Course, lessons: readonly Lesson[], labs: number): Parts {
  const seconds = (parts: Parts): number[] =>
    parts.map((part, at) => secondsOf(course, part) + at * takes.machines);
  let parts = inParts(course, lessons, labs);
  for (;;) {
    const times = seconds(parts);
    const longest = Math.max(...times);
    const from = parts[times.indexOf(longest)] ?? [];
    const best = oneMoved(course, parts, from)
      .filter((moved) => moved.every(({ length }) => length > 0))
      .map((moved) => ({ moved, longest: Math.max(...seconds(moved)) }))
      .reduce((one, other) => (other.longest < one.longest ? other : one), {
        moved: parts,
        longest,
      });
    if (best.longest === longest) return parts;
    parts = best.moved;
  }
}

/** All divisions in which another part has a lesson of this one, and maybe this one a lesson of that in return. */
const oneMoved = (course: Course, parts: Parts, from: readonly Lesson[]): Parts[] =>
  from.flatMap((given) =>
    parts
      .filter((to) => to !== from)
      .flatMap((to) =>
        [null, ...to].map((taken) =>
          parts.map((part) => {
            if (part === from) return exchanged(course, from, given, taken);
            return part === to ? exchanged(course, to, taken, given) : part;
          }),
        ),
      ),
  );

/** The part without one lesson and with another, in the course's order. */
const exchanged = (
  course: Course,
  part: readonly Lesson[],
  without: Lesson | null,
  additional: Lesson | null,
): Lesson[] =>
  course.lessons.filter(
    (lesson) => lesson === additional || (lesson !== without && part.includes(lesson)),
  );

/** About how long a lab is busy with lessons and with what they stand on, in seconds. */
function secondsOf(course: Course, lessons: readonly Lesson[]): number {
  const before = new Set(lessons.flatMap((lesson) => lessonsBefore(course, lesson)));
  const start = [...before]
    .filter((lesson) => !lessons.includes(lesson))
    .flatMap(({ tasks }) => tasks.filter(({ exercise }) => !exercise));
  return lessons.reduce((sum, lesson) => sum + own(lesson), takes.machines + solving(start));
}

function own({ tasks, drills }: Lesson): number {
  const undos = tasks.flatMap(({ undo }) => undo);
  const restored = undos.filter(({ redo }) => redo === undefined).length;
  return (
    solving(tasks) +
    restored * takes.restored +
    (undos.length - restored) * takes.undo +
    drills.reduce((sum, { fault }) => sum + (drillTakes[fault.kind] ?? otherDrillTakes), 0)
  );
}

const solving = (tasks: readonly Task[]): number =>
  tasks.reduce((sum, { within }) => sum + takes.task + takes.ofWithin * within, 0);
