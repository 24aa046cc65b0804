import type { ClusterState } from '../../cluster/state.ts';
import { judge } from '../../course/checks/index.ts';
import type { Verdict } from '../../course/checks/verdict.ts';
import type { Course, Lesson, Task } from '../../course/lesson.ts';
import {
  currentLesson,
  currentTask,
  lessonStatus,
  openDrills,
  type Progress,
} from '../../course/progress.ts';
import type { Lab } from '../../lab/lab.ts';
import type { PowerState, Switching } from '../../lab/providers/provider.ts';
import {
  type DrbdNow,
  drbdIn,
  type HolderNow,
  holdersOf,
  type NodeNow,
  nodeIn,
  type ResourceNow,
  resourcesIn,
  viewsIn,
} from './cluster.ts';
import type { Mark, Samples } from './samples.ts';
import type { DrillEnd, StepNow, Work } from './work.ts';

/**
 * A lab as it is now, as far as it was seen: plain data, which a window draws and a script reads. Moments are ISO 8601; what
 * was not seen is null.
 */
export interface LabNow {
  readonly lab: string;
  readonly at: string;
  /** When the machines were looked at last. What stands here of the cluster is as it was then. */
  readonly seenAt: string | null;
  /** When they are looked at again, since something has changed; null: they tell of no change. */
  readonly againAt: string | null;
  /** Why nobody can look at them just now, in a sentence. */
  readonly blind: string | null;
  /** A switch of the lab's own did not run then: what ails the cluster may be no fault of the learner's. */
  readonly noSwitch: boolean;
  readonly machines: readonly MachineNow[];
  /** The DCs that there are: with more than one the cluster has come apart. */
  readonly dcs: readonly string[];
  readonly resources: readonly ResourceNow[];
  readonly drbd: readonly DrbdNow[];
  /** The lab's virtual address, and who has it. */
  readonly address: { readonly ip: string; readonly on: readonly HolderNow[] };
  /** A machine that asks this address for an answer, once a second, and what came of it, the oldest first. */
  readonly client: { readonly from: string; readonly marks: readonly Mark[] } | null;
  readonly place: PlaceNow;
  /** The drill whose fault stands. */
  readonly drill: { readonly title: string; readonly since: string } | null;
  readonly lastDrill: (DrillEnd & { readonly title: string }) | null;
  /** What is broken besides, by `halab fault`. */
  readonly faults: readonly { kind: string; machine: string; since: string }[];
  /** What halab is doing. */
  readonly steps: readonly StepNow[];
  /** What a node had done to another's power last. */
  readonly switching: Switching | null;
}

export interface MachineNow {
  readonly name: string;
  /** silent: it runs, and does not answer; null: not known now. */
  readonly power: 'on' | 'silent' | 'off' | 'paused' | 'absent' | null;
  /** Whether its cable of the cluster network is in. */
  readonly cable: boolean | null;
  /** As a node of the cluster; null for the third machine. */
  readonly node: NodeNow | null;
}

/** Where the learner is in the course. */
export interface PlaceNow {
  /** Its title; null: none is left to do. */
  readonly lesson: string | null;
  readonly task: { readonly title: string; readonly number: number; readonly of: number } | null;
  /** The task's checks as they stand; null: not looked at yet. */
  readonly checks: readonly Verdict[] | null;
  /** What to type when there is no task to be checked; null: there is one. */
  readonly next: string | null;
}

/** One look at the machines. */
export interface Look {
  readonly state: ClusterState;
  /** The task whose checks it asked for. */
  readonly task: Task | null;
  /** See LabNow. */
  readonly noSwitch?: boolean;
}

/** All that a picture of a lab is made of. */
export interface Seen {
  readonly lab: Lab;
  readonly course: Course;
  readonly progress: Progress;
  readonly look: Look | null;
  readonly againAt: Date | null;
  readonly blind: string | null;
  /** By machine: why it is not heard; null: it is. */
  readonly silence: Readonly<Record<string, string | null>>;
  readonly power: Readonly<Record<string, PowerState>>;
  readonly client: { readonly from: string; readonly samples: Samples } | null;
  readonly work: Work;
  readonly switching: Switching | null;
}

/** The picture of a lab. Pure: what was seen and the time make it. */
export function labNow(seen: Seen, now: Date): LabNow {
  const { lab, course, look, client, work } = seen;
  const { machines, record, variables } = lab;
  const state = withoutPower(look?.state ?? { observedAt: 0, machines: {} }, seen);
  const { lastDrill } = work;
  return {
    lab: record.name,
    at: now.toISOString(),
    seenAt: look === null ? null : new Date(state.observedAt).toISOString(),
    againAt: seen.againAt?.toISOString() ?? null,
    blind: seen.blind,
    noSwitch: look?.noSwitch === true,
    machines: machines.map(({ name, role }) => {
      const machine = state.machines[name];
      return {
        name,
        power: seen.blind === null ? powerOf(seen.silence[name], seen.power[name]) : null,
        cable: machine?.reachable === true ? (machine.cables[variables.device] ?? null) : null,
        node: role === 'node' ? nodeIn(state, machines, name, course.track) : null,
      };
    }),
    dcs: viewsIn(state, machines).flatMap(({ status }) => status.dc ?? []),
    resources: resourcesIn(state, machines),
    drbd: drbdIn(state),
    address: { ip: variables.vip, on: holdersOf(variables.vip, { state, machines }) },
    client: client && { from: client.from, marks: client.samples.map(({ mark }) => mark) },
    place: placeNow(seen),
    drill:
      record.standing.flatMap(({ drill, since }) =>
        drill === null ? [] : [{ title: titleOf(drill, since, seen), since }],
      )[0] ?? null,
    lastDrill: lastDrill && { ...lastDrill, title: titleOf(lastDrill.drill, lastDrill.at, seen) },
    faults: record.standing
      .filter(({ drill }) => drill === null)
      .map(({ kind, machine, since }) => ({ kind, machine, since })),
    steps: Object.values(work.steps),
    switching: seen.switching,
  };
}

/**
 * The title of a drill that was run at that time. Many lessons call one "power-cut": it is that of the lesson which the learner had
 * entered last.
 */
function titleOf(
  drill: string,
  at: string,
  { course, progress }: Pick<Seen, 'course' | 'progress'>,
): string {
  const entered = ({ id }: Lesson): string => {
    const since = progress.lessons[id]?.enteredAt ?? '';
    return since <= at ? since : '';
  };
  const [last] = course.lessons
    .filter(({ drills }) => drills.some(({ id }) => id === drill))
    .toSorted((one, other) => entered(other).localeCompare(entered(one)));
  return last?.drills.find(({ id }) => id === drill)?.title ?? drill;
}

/** The picture of who has not looked at the machines yet, with what another has seen of them until now. */
export function withSeen(now: LabNow, before: LabNow): LabNow {
  const { seenAt, dcs, resources, drbd, address, place } = before;
  const isSameTask = now.place.task?.title === place.task?.title;
  return {
    ...now,
    seenAt,
    dcs,
    resources,
    drbd,
    address,
    machines: now.machines.map((machine) => {
      const seen = before.machines.find(({ name }) => name === machine.name) ?? machine;
      return { ...seen, power: machine.power ?? (now.blind === null ? seen.power : null) };
    }),
    place: { ...now.place, checks: isSameTask ? place.checks : null },
  };
}

/** What was seen, but for machines that were turned off since: nothing runs on them any more, whatever the last look has shown. */
function withoutPower(state: ClusterState, { silence, power }: Seen): ClusterState {
  const machines = Object.values(state.machines).map((machine) =>
    silence[machine.name] !== null && power[machine.name] === 'off'
      ? { name: machine.name, reachable: false as const, reason: 'it is off' }
      : machine,
  );
  return { ...state, machines: Object.fromEntries(machines.map((one) => [one.name, one])) };
}

function powerOf(silence: string | null | undefined, power?: PowerState): MachineNow['power'] {
  if (silence === null) return 'on';
  return power === 'running' ? 'silent' : (power ?? null);
}

/** The task that the learner is at, whose checks a look must ask for; null: there is none, or its lesson has not begun. */
export function taskAt(course: Course, progress: Progress): Task | null {
  const lesson = currentLesson(course, progress);
  return lesson !== null && hasBegun(course, progress, lesson)
    ? currentTask(lesson, progress)
    : null;
}

/** A lesson that begins with a change of the machines is judged only after that. */
const hasBegun = (course: Course, progress: Progress, lesson: Lesson): boolean =>
  lesson.start === null || lessonStatus(course, progress, lesson.id) !== 'open';

function placeNow({ course, progress, look, lab }: Seen): PlaceNow {
  const lesson = currentLesson(course, progress);
  if (lesson === null) return { lesson: null, task: null, checks: null, next: 'halab lessons' };
  const task = taskAt(course, progress);
  if (task === null) {
    const isToDrill = hasBegun(course, progress, lesson) && openDrills(lesson, progress).length > 0;
    const next = isToDrill ? 'halab drill' : 'halab learn';
    return { lesson: lesson.title, task: null, checks: null, next };
  }
  const { title } = task;
  return {
    lesson: lesson.title,
    task: { title, number: lesson.tasks.indexOf(task) + 1, of: lesson.tasks.length },
    // Another task's look has not asked what these need to know.
    checks:
      look?.task === task
        ? task.checks.map((check) => judge(check, look.state, lab.machines))
        : null,
    next: null,
  };
}
