import { evaluateCheck } from '../../checks/index.ts';
import { type FormattedVerdict, formatVerdict } from '../../checks/verdict.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { isChallenge } from '../../course/model/challenge.ts';
import type { Course, Lesson, Task } from '../../course/model/lesson.ts';
import {
  findDueDrill,
  getCurrentLesson,
  getCurrentTask,
  getLessonStatus,
  getPendingDrills,
  type Progress,
} from '../../course/progress/progress.ts';
import type { FenceEvent, PowerState } from '../../lab/engine/engine.ts';
import { isInspecting, type Lab, runsIncidents } from '../../lab/state/lab.ts';
import type { Machine, MachineRole } from '../../lab/state/machine.ts';
import { formatFaultTarget } from '../../trial/faults/links.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Activity, DrillSummary, RunningStep } from './activity.ts';
import {
  type AddressHolder,
  buildAddressHolders,
  buildDrbdViews,
  buildNodeView,
  buildResourceViews,
  type DrbdView,
  findPartitions,
  type NodeView,
  type ResourceView,
} from './cluster-view.ts';
import { buildLinkViews, type LinkView } from './links.ts';
import type { SampleResult, Samples } from './samples.ts';
import {
  buildServiceViews,
  listServiceUnits,
  type ServiceView,
  teachesResourceManager,
} from './services.ts';
import type { StateSummary } from './state-summary.ts';

/**
 * The view model of a lab: plain data that the terminal and the web UI render and that `halab watch
 * --json` prints. Times are ISO 8601 strings. Unknown values are null.
 */
export interface LabView extends StateSummary {
  readonly lab: string;
  readonly at: string;
  /** The time of the last poll. All cluster fields describe that moment. */
  readonly polledAt: string | null;
  /** The time of the next poll, or null if no machine has reported a change. */
  readonly nextPollAt: string | null;
  /** A sentence that explains why polling is paused, or null if it is not. */
  readonly pausedReason: string | null;
  /**
   * True if the lab's virtual switch or fence device was not running at the last poll. Cluster
   * problems may then not be the learner's fault.
   */
  readonly isLabDaemonDown: boolean;
  /** True while the machines show a failed cold start instead of the learner's work. */
  readonly isInspecting: boolean;
  readonly machines: readonly MachineView[];
  /** The names of the lab's networks. The virtual IP address is on the first one. */
  readonly networks: readonly string[];
  /** The names of all DCs. More than one means that the cluster is partitioned. */
  readonly dcs: readonly string[];
  readonly resources: readonly ResourceView[];
  readonly drbd: readonly DrbdView[];
  /** The lab's virtual IP address and the machines that have it. */
  readonly address: { readonly ip: string; readonly holders: readonly AddressHolder[] };
  /** The other virtual IP addresses that are assigned, in a course without a resource manager. */
  readonly otherAddresses: readonly LabView['address'][];
  /** The machine that pings the virtual IP address once a second, and its results, oldest first. */
  readonly client: { readonly from: string; readonly results: readonly SampleResult[] } | null;
  /** Null in a lab for incidents, where the verdicts of a task could reveal the cause. */
  readonly position: CoursePosition | null;
  /** The drill whose fault is currently active. */
  readonly drill: { readonly title: string; readonly since: string } | null;
  readonly lastDrill: (DrillSummary & { readonly title: string }) | null;
  /**
   * The active faults that were injected with `halab fault` and not by a drill. `target` also names
   * the link, if the fault has one.
   */
  readonly faults: readonly { kind: string; machine: string; target: string; since: string }[];
  /** The steps that halab processes are currently running on the lab. */
  readonly steps: readonly RunningStep[];
  /** The most recent action of the fence device. */
  readonly lastFenceEvent: FenceEvent | null;
}

export interface MachineView {
  readonly name: string;
  readonly role: MachineRole;
  /** `unreachable` means that the VM is running but does not respond. Null means unknown. */
  readonly power: 'on' | 'unreachable' | 'off' | 'paused' | 'absent' | null;
  readonly links: readonly LinkView[];
  /** Empty in a Pacemaker or Heartbeat course, where the resources show what runs. */
  readonly services: readonly ServiceView[];
  /**
   * The machine's cluster status. Null if it is not a node, or if neither the course nor the node
   * uses Pacemaker or Heartbeat.
   */
  readonly node: NodeView | null;
}

/** The learner's position in the course. */
export interface CoursePosition {
  /** The title of the current lesson, or null if no lesson is left. */
  readonly lesson: string | null;
  /** `number` counts from 1, and is null for a challenge. */
  readonly task: {
    readonly title: string;
    readonly number: number | null;
    readonly total: number;
  } | null;
  /** The verdicts of the task's checks, or null if no poll has covered this task yet. */
  readonly checks: readonly FormattedVerdict[] | null;
  /** The command to run next, or null if there is a current task. */
  readonly nextCommand: string | null;
}

/** The result of one poll of the machines. */
export interface PollResult {
  readonly state: ClusterState;
  /** The task whose checks the poll collected data for. */
  readonly task: Task | null;
  /** See `LabView.isLabDaemonDown`. */
  readonly isLabDaemonDown?: boolean;
}

/** All data that a lab view is built from. */
export interface LabViewInput extends Partial<StateSummary> {
  readonly lab: Lab;
  /** Null in the lab of a scenario. */
  readonly course: Course | null;
  readonly progress: Progress;
  readonly poll: PollResult | null;
  readonly nextPollAt: Date | null;
  readonly pausedReason: string | null;
  /** For each machine, the reason why its change watcher is disconnected, or null if connected. */
  readonly disconnectReasons: Readonly<Record<string, string | null>>;
  readonly power: Readonly<Record<string, PowerState>>;
  readonly client: { readonly from: string; readonly samples: Samples } | null;
  readonly activity: Activity;
  readonly lastFenceEvent: FenceEvent | null;
}

/**
 * Builds the `LabView`, which is the live status that the terminal and the web UI display. The
 * inputs are the last poll of the cluster, the lab's state and the learner's progress. This
 * function does no I/O.
 */
export function buildLabView(input: LabViewInput, now: Date): LabView {
  const { lab, course, poll, client, activity } = input;
  const { machines, state: labState, variables } = lab;
  const state = markPoweredOff(poll?.state ?? { observedAt: 0, machines: {} }, input);
  return {
    lab: labState.name,
    at: now.toISOString(),
    polledAt: poll === null ? null : new Date(state.observedAt).toISOString(),
    nextPollAt: input.nextPollAt?.toISOString() ?? null,
    pausedReason: input.pausedReason,
    isLabDaemonDown: poll?.isLabDaemonDown === true,
    isInspecting: isInspecting(labState),
    failedColdStartLogs: input.failedColdStartLogs ?? null,
    stateWarnings: input.stateWarnings ?? [],
    machines: machines.map((machine) => buildMachineView(machine, state, input)),
    networks: labState.topology.networks,
    dcs: findPartitions(state, machines).flatMap(({ status }) => status.dc ?? []),
    resources: buildResourceViews(state, machines),
    drbd: buildDrbdViews(state),
    address: buildAddressView(variables.vip, state, input),
    otherAddresses: (teachesResourceManager(course) ? [] : listOtherVips(lab))
      .map((ip) => buildAddressView(ip, state, input))
      .filter(({ holders }) => holders.length > 0),
    client: client && {
      from: client.from,
      results: client.samples.map(({ result }) => result),
    },
    position: course && !runsIncidents(labState) ? buildCoursePosition(course, input) : null,
    drill:
      labState.activeFaults.flatMap(({ drill, since }) =>
        drill === null ? [] : [{ title: findDrill(drill, since, input)?.title ?? drill, since }],
      )[0] ?? null,
    lastDrill: activity.lastDrill && buildLastDrill(activity.lastDrill, input),
    faults: labState.activeFaults
      .filter(({ drill }) => drill === null)
      .map(({ kind, machine, parameters, since }) => ({
        kind,
        machine,
        target: formatFaultTarget({ machine, parameters }),
        since,
      })),
    steps: Object.values(activity.steps),
    lastFenceEvent: input.lastFenceEvent,
  };
}

const listOtherVips = ({ variables, state }: Lab): string[] => [
  variables.vip2,
  ...state.topology.networks.slice(1).flatMap((network) => variables[`${network}_vip`] ?? []),
];

const buildAddressView = (
  ip: string,
  state: ClusterState,
  { lab: { machines }, course }: LabViewInput,
): LabView['address'] => ({
  ip,
  // Only a resource manager reports which addresses it has added.
  holders: buildAddressHolders(ip, { state, machines }).map((holder) =>
    teachesResourceManager(course) ? holder : { ...holder, isManual: false },
  ),
});

function buildMachineView(machine: Machine, state: ClusterState, input: LabViewInput): MachineView {
  const { lab, course, pausedReason, disconnectReasons } = input;
  const { name, role } = machine;
  const power =
    pausedReason === null ? getPowerStatus(disconnectReasons[name], input.power[name]) : null;
  const node =
    role === 'node' ? buildNodeView(state, lab.machines, name, course?.track ?? '') : null;
  const isInCluster =
    node !== null &&
    (!['unconfigured', 'unknown'].includes(node.status) || node.heartbeat !== null);
  const isRunning = power === 'on' || power === 'unreachable';
  const observed = state.machines[name];
  return {
    name,
    role,
    power,
    links: buildLinkViews(machine, isRunning ? observed : undefined, lab.state.activeFaults),
    services: buildServiceViews(observed, listServiceUnits(course)),
    node: isInCluster || teachesResourceManager(course) ? node : null,
  };
}

/** Omits a result from before the latest lesson, and an outage that lasts as long as its fault. */
function buildLastDrill(last: DrillSummary, input: LabViewInput): LabView['lastDrill'] {
  const lessons = Object.values(input.progress.lessons);
  if (lessons.some(({ enteredAt }) => (enteredAt ?? '') > last.at)) return null;
  const drill = findDrill(last.drill, last.at, input);
  const outageSeconds = drill?.outage?.maxSeconds === null ? null : last.outageSeconds;
  return { ...last, title: drill?.title ?? last.drill, outageSeconds };
}

/**
 * Looks up a drill by its ID. Several lessons can use the same ID, such as "power-cut". The drill
 * then comes from the lesson that the learner had opened most recently when the drill ran.
 * @param ranAt The time when the drill ran, in ISO 8601 format.
 */
function findDrill(drillId: string, ranAt: string, { course, progress }: LabViewInput) {
  const getEntryTime = ({ id }: Lesson): string => {
    const since = progress.lessons[id]?.enteredAt ?? '';
    return since <= ranAt ? since : '';
  };
  const [last] = (course?.lessons ?? [])
    .filter(({ drills }) => drills.some(({ id }) => id === drillId))
    .toSorted((a, b) => getEntryTime(b).localeCompare(getEntryTime(a)));
  return last?.drills.find(({ id }) => id === drillId);
}

/**
 * Returns a copy of the `current` view with the cluster data from the `previous` view. Only one
 * halab process polls a lab at a time. When this process takes over the polling, it has no cluster
 * data yet. Reusing the previous data keeps the screen from going blank.
 */
export function fillFromPreviousView(current: LabView, previous: LabView): LabView {
  const { polledAt, dcs, resources, drbd, address, otherAddresses, position } = previous;
  const isSameTask = current.position?.task?.title === position?.task?.title;
  return {
    ...current,
    polledAt,
    dcs,
    resources,
    drbd,
    address,
    otherAddresses,
    machines: current.machines.map((machine) => {
      const previousMachine =
        previous.machines.find(({ name }) => name === machine.name) ?? machine;
      return {
        ...previousMachine,
        power: machine.power ?? (current.pausedReason === null ? previousMachine.power : null),
      };
    }),
    position: current.position && {
      ...current.position,
      checks: isSameTask ? (position?.checks ?? null) : null,
    },
  };
}

/**
 * Returns a copy of the cluster state in which every powered-off machine is marked as unreachable.
 * A machine may have been powered off since the state was collected. Without this correction, the
 * UI would still show resources running on that machine.
 */
function markPoweredOff(
  state: ClusterState,
  { disconnectReasons, power }: LabViewInput,
): ClusterState {
  const machines = Object.values(state.machines).map((machine) =>
    disconnectReasons[machine.name] !== null && power[machine.name] === 'off'
      ? { name: machine.name, reachable: false as const, reason: 'the machine is powered off' }
      : machine,
  );
  return {
    ...state,
    machines: Object.fromEntries(machines.map((machine) => [machine.name, machine])),
  };
}

function getPowerStatus(
  disconnectReason: string | null | undefined,
  power?: PowerState,
): MachineView['power'] {
  if (disconnectReason === null) return 'on';
  return power === 'running' ? 'unreachable' : (power ?? null);
}

/**
 * Returns the task that the learner is working on, or null if a drill comes next. Also returns null if
 * the current lesson has setup scripts (its `start` key) that have not run yet.
 */
export function getActiveTask(course: Course, progress: Progress): Task | null {
  const lesson = getCurrentLesson(course, progress);
  return lesson !== null &&
    hasLessonStarted(course, progress, lesson) &&
    !findDueDrill(lesson, progress)
    ? getCurrentTask(lesson, progress)
    : null;
}

/**
 * Returns true if the lesson's setup scripts (its `start` key) have run, or if the lesson has no
 * setup scripts. The lesson's checks are meaningful only after these scripts have prepared the
 * machines.
 */
const hasLessonStarted = (course: Course, progress: Progress, lesson: Lesson): boolean =>
  lesson.start === null || getLessonStatus(course, progress, lesson.id) !== 'open';

function buildCoursePosition(
  course: Course,
  { progress, poll, lab }: LabViewInput,
): CoursePosition {
  const lesson = getCurrentLesson(course, progress);
  if (lesson === null)
    return {
      lesson: null,
      task: null,
      checks: null,
      nextCommand: halabCommand(lab.state.name, 'lessons'),
    };
  const task = getActiveTask(course, progress);
  if (task === null) {
    const hasPendingDrill =
      hasLessonStarted(course, progress, lesson) && getPendingDrills(lesson, progress).length > 0;
    const nextCommand = halabCommand(lab.state.name, hasPendingDrill ? 'drill' : 'learn');
    return { lesson: lesson.title, task: null, checks: null, nextCommand };
  }
  const { title } = task;
  return {
    lesson: lesson.title,
    task: {
      title,
      number: isChallenge(task) ? null : lesson.tasks.indexOf(task) + 1,
      total: lesson.tasks.length,
    },
    // A poll for a different task did not collect the data that these checks need.
    checks:
      poll?.task === task
        ? task.checks.map((check) =>
            formatVerdict(evaluateCheck(check, poll.state, lab.machines), lab.state.name),
          )
        : null,
    nextCommand: null,
  };
}
