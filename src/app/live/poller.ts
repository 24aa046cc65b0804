import { setMaxListeners } from 'node:events';
import { getRequiredCommands, needsFencingHistory } from '../../checks/index.ts';
import { getReachableMachines } from '../../checks/machines.ts';
import { buildChangeWatcherScript, CHANGED_LINE } from '../../cluster/change-watcher.ts';
import { findAgreedDc, getBusyReason } from '../../cluster/idle.ts';
import { observe } from '../../cluster/observe.ts';
import type { ClusterState, MachineState } from '../../cluster/state.ts';
import type { Task } from '../../course/model/lesson.ts';
import { listCourseUnits } from '../../course/model/units.ts';
import { createEmptyProgress } from '../../course/progress/progress.ts';
import type { PowerState } from '../../lab/engine/engine.ts';
import { createSshShell } from '../../lab/ssh/ssh.ts';
import { accelerators } from '../../lab/state/accelerator.ts';
import { followEvents, getEventLogFile } from '../../lab/state/event-log.ts';
import { hasPendingCheckpoint, type Lab, readLab, runsIncidents } from '../../lab/state/lab.ts';
import { markDownMachines } from '../../trial/down-machines.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { runLocally } from '../../util/local-runner.ts';
import { getLockHolder, type LockHolder } from '../../util/lock.ts';
import { getProcessIdentity } from '../../util/process.ts';
import { formatTimeOfDay } from '../../util/time-format.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import { type CourseState, findCourseState } from '../course/course-state.ts';
import { hasDrillFault } from '../lab/active-faults.ts';
import {
  createLabHandle,
  defaultHandleDeps,
  type HandleDeps,
  type LabHandle,
} from '../lab/handle.ts';
import { incidentCommand } from '../lab/incident-lab.ts';
import { type Activity, applyLoggedEvent, noActivity } from './activity.ts';
import { buildDrbdViews } from './cluster-view.ts';
import {
  buildLabView,
  getActiveTask,
  type LabView,
  type LabViewInput,
  type PollResult,
} from './lab-view.ts';
import { changesCheckOutcome } from './outcome-change.ts';
import { PingClient } from './ping-client.ts';
import { PollScheduler } from './poll-scheduler.ts';
import { readStateSummary, type StateSummary } from './state-summary.ts';

/** The lab of a scenario has no course. */
export type PollerSession = LabHandle & Partial<CourseState>;

/** The dependencies of a session that keeps its SSH connections open when a command times out. */
export const readOnlyDeps: HandleDeps = {
  ...defaultHandleDeps,
  createShell: (lab) => createSshShell(lab, runLocally, { keepConnectionOnTimeout: true }),
};

const MAX_ABORT_LISTENERS = 32;

/**
 * Collects the state of a lab's machines continuously, even while machines die or are reset. A
 * script on each machine, the change watcher, reports when something changes there. The poller then
 * collects the state of all connected machines over SSH.
 *
 * The poller never changes the lab. While another halab process holds the lab's lock, the poller
 * uses the SSH connections that are open but opens no new ones. That process has to close all
 * connections before it saves, restores or destroys machines.
 */
export class Poller {
  /** Called whenever the view may have changed. */
  onChange: () => void = () => {};
  private readonly session: PollerSession;
  /** The number of milliseconds that count as one second. Tests lower it to run faster. */
  private readonly secondMs: number;
  /** The lab, with its state as last read from disk. */
  private lab: Lab;
  private lockHolder: LockHolder | null = null;
  private stateSummary: StateSummary | null = null;
  private disconnectReasons: LabViewInput['disconnectReasons'] = {};
  private power: Readonly<Record<string, PowerState>> = {};
  private readonly client: PingClient;
  private activity: Activity = noActivity;
  private lastPoll: PollResult | null = null;
  private readonly scheduler: PollScheduler;
  private polledAt = 0;
  private pausedAt = Number.NEGATIVE_INFINITY;

  /**
   * Creates a poller for the session's lab. Call `watch` to start it.
   * @param secondMs The number of milliseconds that count as one second. Tests lower it.
   * @param client The ping results from the halab process that polled the lab before this one, or
   * null. New results are appended to them.
   */
  constructor(session: PollerSession, secondMs = 1000, client: LabView['client'] = null) {
    this.session = session;
    this.secondMs = secondMs;
    this.scheduler = new PollScheduler(
      secondMs,
      accelerators[session.lab.state.accelerator].pollBudgetPercent,
    );
    this.lab = session.lab;
    this.client = new PingClient(session.lab, client);
  }

  /**
   * Polls the lab until the signal aborts.
   * @throws HalabError if the lab cannot be watched, for example because it was destroyed.
   */
  async watch(signal: AbortSignal): Promise<void> {
    // Every loop and every running SSH command listens to the signal. That can exceed Node's default
    // limit of 10 listeners, and its warning would be printed over the full-screen view.
    setMaxListeners(MAX_ABORT_LISTENERS, signal);
    await Promise.all([
      this.runReloadLoop(signal),
      this.followEvents(signal),
      this.runPollLoop(signal),
      this.runTaskChangeLoop(signal),
      this.runPingLoop(signal),
      ...this.lab.machines.map(({ name }) => this.runChangeWatcher(name, signal)),
    ]);
  }

  /** Builds the current view of the lab from the data collected so far, without polling. */
  getView(): LabView {
    const { session, activity } = this;
    // A killed process never logs the end of its steps, so drop those.
    const steps = Object.entries(activity.steps).filter(
      ([, { pid }]) => getProcessIdentity(pid) !== null,
    );
    const { engine, course = null } = session;
    return buildLabView(
      {
        lab: this.lab,
        course,
        progress: session.progress?.() ?? createEmptyProgress(),
        ...this.stateSummary,
        poll: this.lastPoll,
        nextPollAt: this.scheduler.isDirty()
          ? new Date(Date.now() + this.scheduler.getDelayMs())
          : null,
        pausedReason: this.getPausedReason() ?? this.getStaleNotice(),
        disconnectReasons: this.disconnectReasons,
        power: this.power,
        client: this.client.history,
        activity: { ...activity, steps: Object.fromEntries(steps) },
        lastFenceEvent: engine.getFenceEvents().at(-1) ?? null,
      },
      new Date(),
    );
  }

  private async runReloadLoop(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.rereadLabState();
      this.stateSummary = readStateSummary(this.lab);
      await sleepUnlessAborted(this.secondMs, signal);
    }
  }

  /**
   * Rereads the lab's state file, and checks which process currently holds the lab's lock.
   * @throws HalabError if the lab was destroyed or recreated.
   */
  private rereadLabState(): void {
    const lab = readLab(this.lab.state.name);
    if (lab.state.createdAt !== this.lab.state.createdAt)
      throw usageError(
        'Cannot keep watching the lab, because it was destroyed and created again.',
        `To watch the new lab, run: ${halabCommand(lab.state.name, 'watch')}`,
      );
    this.lab = lab;
    this.lockHolder = getLockHolder(lab.state.name);
  }

  private async followEvents(signal: AbortSignal): Promise<void> {
    for await (const event of followEvents(getEventLogFile(this.lab.state.name), { signal })) {
      this.activity = applyLoggedEvent(this.activity, event);
      this.onChange();
    }
  }

  /**
   * Returns a sentence that explains why the machines cannot be polled now, or null if they can.
   */
  private getPausedReason(): string | null {
    const { lockHolder } = this;
    const { name: labName, complete } = this.lab.state;
    const isForIncidents = runsIncidents(this.lab.state);
    const isReady = !hasPendingCheckpoint(this.lab.state) && complete;
    // In a lab for incidents, the lock holder may be planting the cause, which nobody may watch.
    const canPollUnderLock =
      !isForIncidents && this.lab.machines.some(({ name }) => this.isConnected(name));
    if (isReady && (lockHolder === null || canPollUnderLock)) return null;
    if (lockHolder !== null)
      return `halab is busy with the lab: ${lockHolder.purpose} (since ${formatTimeOfDay(lockHolder.since)}).`;
    return isForIncidents && !complete
      ? `No incident or exam is ready. Run the interrupted command again, or start an incident: ${incidentCommand(labName, 'start')}`
      : `The machines are only partly set up. To continue, run: ${halabCommand(labName, 'up')}`;
  }

  /** Returns the task whose checks each poll collects data for. A lab for incidents has none. */
  private getTask(): Task | null {
    const { course, progress } = this.session;
    return course && progress && !runsIncidents(this.lab.state)
      ? getActiveTask(course, progress())
      : null;
  }

  /**
   * Returns a notice that the displayed data is out of date, or null if the data is current. halab
   * sometimes pauses polling, and the machines may be reset during such a pause. Data from before a
   * pause therefore counts as out of date.
   */
  private getStaleNotice(): string | null {
    const isStale = this.lastPoll !== null && this.polledAt < this.pausedAt;
    return isStale ? 'The displayed state may be out of date. It will be refreshed shortly.' : null;
  }

  private readonly isConnected = (machine: string): boolean =>
    this.disconnectReasons[machine] === null;

  private async runChangeWatcher(machine: string, signal: AbortSignal): Promise<void> {
    const { shell } = this.session;
    while (!signal.aborted) {
      let reason = 'another halab process is using the machine';
      if (this.canConnect(machine)) {
        const onLine = (line: string): void => {
          if (line === CHANGED_LINE) this.scheduler.markDirty();
          this.setDisconnectReason(machine, null);
        };
        const { stderr } = await shell.runAsRoot(machine, buildChangeWatcherScript(), {
          onLine,
          signal,
        });
        reason = stderr;
      }
      if (signal.aborted) return;
      // Query the power state now, because that is quick and the next poll may be slow.
      if (this.disconnectReasons[machine] !== reason) await this.refreshPowerStates();
      this.setDisconnectReason(machine, reason);
      await sleepUnlessAborted(this.secondMs, signal);
    }
  }

  /**
   * Returns true if the poller may run SSH commands on the machine. The lab must be fully set up,
   * with no checkpoint operation in progress. While another halab process holds the lab's lock, the
   * poller may use only connections that are already open. Another process can take the lock at any
   * time, so this first rereads the lab's state from disk.
   */
  private canConnect(machine: string): boolean {
    this.rereadLabState();
    if (hasPendingCheckpoint(this.lab.state) || !this.lab.state.complete) return false;
    return this.lockHolder === null || this.session.connections.isOpen(machine);
  }

  private setDisconnectReason(machine: string, reason: string | null): void {
    if (this.disconnectReasons[machine] === reason) return;
    this.disconnectReasons = { ...this.disconnectReasons, [machine]: reason };
    this.scheduler.markDirty();
    this.onChange();
  }

  /**
   * Queries the hypervisor for the machines' power states. While another halab process holds the
   * lab's lock, the states are set to unknown instead: that process may be stopping a hypervisor
   * daemon, and the query would restart the daemon. A drill and the demo's trial stop none.
   */
  private async refreshPowerStates(): Promise<void> {
    this.rereadLabState();
    const { state } = this.lab;
    const hasDemoFault = state.purpose === 'demo' && state.activeFaults.length > 0;
    const canQuery = this.lockHolder === null || hasDrillFault(state) || hasDemoFault;
    try {
      // Keep the old states until the query returns. Otherwise a powered-off machine would show as
      // unknown during every poll.
      this.power = canQuery ? await this.session.engine.getStates() : {};
    } catch (error) {
      if (!(error instanceof HalabError)) throw error;
      // The power states are unknown. `halab status` shows the error.
      this.power = {};
    }
  }

  private async runPollLoop(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.canPoll() && this.scheduler.getDelayMs() <= 0) await this.poll();
      await sleepUnlessAborted(this.secondMs / 5, signal);
    }
  }

  /**
   * Requests a poll whenever the learner moves to another task. Also requests a poll whenever a
   * check that runs a command on a VM changes its result. The machines do not report these two
   * changes, so this loop looks for them until the signal aborts.
   */
  private async runTaskChangeLoop(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const startedAt = performance.now();
      if (!this.scheduler.isDirty() && (await this.hasTaskOrOutcomeChanged()))
        this.scheduler.markDirty();
      // Pause twice as long as after a poll of the same duration, to halve the load.
      await sleepUnlessAborted(
        this.scheduler.getCooldownMs(2 * (performance.now() - startedAt)),
        signal,
      );
    }
  }

  private async hasTaskOrOutcomeChanged(): Promise<boolean> {
    this.rereadLabState();
    const { session, lab, lastPoll } = this;
    if (lastPoll === null) return false;
    if (lastPoll.task !== this.getTask()) return true;
    if (!this.scheduler.isIdle() || this.lockHolder !== null || this.getPausedReason() !== null)
      return false;
    const commands = getRequiredCommands(lastPoll.task?.checks ?? [], lab.machines);
    const targets = lab.machines.filter(
      ({ name }) => this.isConnected(name) && commands.some(({ on }) => on.includes(name)),
    );
    const commandResults = await observe(session.shell, targets, {
      commands,
      commandsOnly: true,
    });
    return changesCheckOutcome(lastPoll, commandResults, lab.machines);
  }

  private canPoll(): boolean {
    const now = performance.now();
    if (this.getPausedReason() !== null) {
      this.pausedAt = now;
      // The machines may be reset during the pause, so poll as soon as it ends.
      this.scheduler.reset();
    }
    // After a save or restore, machines reconnect within seconds, or up to 20 s on a busy host.
    // Polling before that would report them as dead.
    const hasJustResumed = now - this.pausedAt < 30 * this.secondMs;
    return this.lab.machines.every(({ name }) => {
      const mayRun = (this.power[name] ?? 'running') === 'running';
      return hasJustResumed && mayRun
        ? this.isConnected(name)
        : this.disconnectReasons[name] !== undefined;
    });
  }

  private async poll(): Promise<void> {
    this.rereadLabState();
    if (this.getPausedReason() !== null) return;
    const { session, lab, lastPoll } = this;
    const { course, engine } = session;
    const task = this.getTask();
    const checks = task?.checks ?? [];
    const finishPoll = this.scheduler.startPoll();
    const connected = lab.machines.filter(({ name }) => this.isConnected(name));
    const dc = lastPoll === null ? null : findAgreedDc(lastPoll.state);
    const [state] = await Promise.all([
      observe(session.shell, connected, {
        units: course ? listCourseUnits(course) : [],
        commands: getRequiredCommands(checks, lab.machines),
        // If the DC is disconnected, query the remaining nodes directly.
        dc: connected.some(({ name }) => name === dc) ? dc : null,
        fencing: needsFencingHistory(checks),
        fenceEvents: engine.getFenceEvents(),
      }),
      connected.length < lab.machines.length ? this.refreshPowerStates() : null,
    ]);
    this.rereadLabState();
    // Another halab process closed the connections during the poll, so keep the previous result.
    if (this.getPausedReason() !== null) return;
    // Powered-off machines need no daemons, and the lock holder may have stopped one on purpose.
    const isLabDaemonDown =
      connected.length > 0 && this.lockHolder === null && !engine.isPrepared();
    this.lastPoll = { state: this.addDisconnectedMachines(state), task, isLabDaemonDown };
    finishPoll();
    this.polledAt = performance.now();
    if (needsFollowUpPoll(this.lastPoll.state)) this.scheduler.markDirty();
    this.client.update(this.lastPoll.state);
    this.onChange();
  }

  /**
   * Returns a copy of the cluster state with an added entry for each machine that has no SSH
   * connection. A poll skips such machines. Each added entry marks the machine as unreachable and
   * gives the reason.
   */
  private addDisconnectedMachines(state: ClusterState): ClusterState {
    const disconnected = this.lab.machines
      .filter(({ name }) => state.machines[name] === undefined)
      .map(({ name }): [string, MachineState] => {
        const reason = this.disconnectReasons[name] ?? 'the machine does not respond';
        return [name, { name, reachable: false, reason }];
      });
    return markDownMachines(
      { ...state, machines: { ...state.machines, ...Object.fromEntries(disconnected) } },
      { power: this.power, activeFaults: this.lab.state.activeFaults },
    );
  }

  /**
   * Keeps one machine pinging the virtual IP address until the signal aborts. If that machine
   * disconnects or gets the address itself, another machine takes over the pinging.
   */
  private async runPingLoop(signal: AbortSignal): Promise<void> {
    const connected = (): string[] =>
      this.getPausedReason() === null
        ? this.lab.machines.map(({ name }) => name).filter(this.isConnected)
        : [];
    const onChange = (): void => this.onChange();
    while (!signal.aborted) {
      const from = this.client.selectSource(connected());
      if (from !== null && this.canConnect(from))
        await this.client.run(this.session.shell, from, { connected, onChange, signal });
      this.client.recordGap();
      await sleepUnlessAborted(this.secondMs, signal);
    }
  }
}

/**
 * Returns true if the cluster should be polled again soon, even if no machine reports a change.
 * That is the case if Pacemaker is in a transition, if DRBD is resyncing, or if the state of a
 * machine could not be collected.
 */
const needsFollowUpPoll = (state: ClusterState): boolean =>
  getBusyReason(state) !== null ||
  buildDrbdViews(state).some(({ nodes }) =>
    nodes.some(({ syncPercent }) => syncPercent !== null),
  ) ||
  getReachableMachines(state).some(
    ({ problems, pacemaker }) =>
      problems.some(({ part }) => part === 'collector') ||
      // A poll can read a role such as "Starting", and then find that the DC has become idle.
      pacemaker?.resources.some(({ role }) => role.endsWith('ing')),
  );

/**
 * Opens a session for watching the named lab. The session prints no warnings, and keeps its SSH
 * connections open when a command times out.
 * @throws HalabError (exit code 2) if the lab does not exist.
 */
export async function openPollerSession(name: string, deps = readOnlyDeps): Promise<PollerSession> {
  const lab = readLab(name);
  // Ignore warnings about unreadable files. The commands that use those files report them.
  return { ...createLabHandle(lab, () => {}, deps), ...(await findCourseState(lab, () => {})) };
}
