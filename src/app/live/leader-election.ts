import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Lab, readLab } from '../../lab/state/lab.ts';
import { getPackageVersion } from '../../util/paths.ts';
import { isOwnedDir } from '../../util/private-dir.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import type { HandleDeps } from '../lab/handle.ts';
import { publishViews, subscribeToViews } from './ipc.ts';
import { fillFromPreviousView, type LabView } from './lab-view.ts';
import { openPollerSession, Poller, type PollerSession } from './poller.ts';

/**
 * Provides the live view of a lab to one client. However many clients are open, only one of them,
 * the leader, polls the machines and publishes the view to the others.
 *
 * If the leader exits or sends nothing for a few seconds, the other clients keep its last view and
 * one of them becomes the leader.
 */
export class Watcher {
  /** Called whenever the view may have changed. */
  onChange: () => void = () => {};
  private session: PollerSession;
  private readonly deps: HandleDeps | undefined;
  /** The number of milliseconds that count as one second. Tests lower it to run faster. */
  private readonly secondMs: number;
  private readonly socketPath: string;
  private source: () => LabView;
  /** The last view of the previous source. It is shown until the new source has polled. */
  private previousView: LabView | null = null;

  constructor(session: PollerSession, secondMs = 1000, deps?: HandleDeps) {
    this.deps = deps;
    this.session = session;
    this.secondMs = secondMs;
    this.socketPath = getSocketPath(session.lab);
    const poller = new Poller(session, secondMs);
    this.source = () => poller.getView();
  }

  /**
   * Keeps the lab's live status up to date until the signal aborts. If another halab process is
   * already polling the lab, this process subscribes to its updates. Otherwise this process polls
   * the lab itself.
   * @throws HalabError if the lab cannot be watched, for example because it was destroyed.
   */
  async watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const hadLeader = await this.follow(signal);
      // All followers lost the leader at the same moment. Jitter keeps them from all taking over.
      if (hadLeader) await sleepUnlessAborted(Math.random() * this.secondMs, signal);
      else if (!signal.aborted) await this.lead(signal);
    }
  }

  /** Returns the most recent view of the lab, without contacting the machines. */
  getView(): LabView {
    const view = this.source();
    return view.polledAt === null && this.previousView !== null
      ? fillFromPreviousView(view, this.previousView)
      : view;
  }

  private setSource(source: () => LabView): void {
    this.previousView = this.getView();
    this.source = source;
  }

  /**
   * Receives lab views from the leader, which is the halab process that polls the lab. Returns when
   * the leader exits or stops sending.
   * @returns True if at least one view was received, and false if there was no leader.
   */
  private async follow(signal: AbortSignal): Promise<boolean> {
    const { secondMs, session } = this;
    let hadLeader = false;
    if (!this.hasOwnedRunDir()) return hadLeader;
    const lab = session.lab.state.name;
    for await (const view of subscribeToViews(this.socketPath, { lab, secondMs, signal })) {
      hadLeader = true;
      this.setSource(() => ({ ...view, at: new Date().toISOString() }));
      this.onChange();
    }
    return hadLeader;
  }

  /**
   * Makes this process the leader: it polls the lab and publishes the view to other halab
   * processes. Returns when another process takes over, the session is outdated or the signal
   * aborts.
   */
  private async lead(signal: AbortSignal): Promise<void> {
    if (this.isSessionOutdated())
      this.session = await openPollerSession(this.session.lab.state.name, this.deps);
    const replaced = new AbortController();
    const leaderSignal = AbortSignal.any([signal, replaced.signal]);
    const poller = new Poller(this.session, this.secondMs, this.getView().client);
    let revision = 0;
    poller.onChange = () => {
      revision += 1;
      this.onChange();
    };
    this.setSource(() => poller.getView());
    const tasks = [
      poller.watch(leaderSignal),
      this.publish(() => revision, leaderSignal),
      this.waitUntilSessionOutdated(leaderSignal),
    ];
    try {
      await Promise.race(tasks);
    } finally {
      replaced.abort();
    }
    await Promise.all(tasks);
  }

  /**
   * Returns true if the lab has another course, other SSH ports or another accelerator than the
   * session knows. Starting an incident can change all three. A recreated lab does not count,
   * because the poller reports it as an error.
   */
  private isSessionOutdated(): boolean {
    const known = this.session.lab.state;
    const current = readLab(known.name).state;
    const serialize = ({ course, ports, accelerator }: Lab['state']): string =>
      JSON.stringify([course, ports, accelerator]);
    return current.createdAt === known.createdAt && serialize(current) !== serialize(known);
  }

  private async waitUntilSessionOutdated(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.isSessionOutdated())
      await sleepUnlessAborted(this.secondMs, signal);
  }

  /**
   * Sends the lab view (the current status of the VMs and the cluster, see `LabView`) over a Unix
   * socket to the other halab processes that watch this lab, such as `halab watch` and `halab
   * desk`. If the socket cannot be created, tries again every second.
   *
   * Returns when the signal aborts, or when another process becomes the leader and puts its own
   * socket at the same path. A process does that if it receives no views, for example because this
   * process was suspended, or because both processes started at the same moment.
   */
  private async publish(getRevision: () => number, signal: AbortSignal): Promise<void> {
    const { secondMs } = this;
    while (!signal.aborted) {
      try {
        if (this.hasOwnedRunDir())
          return await publishViews(this.socketPath, {
            getView: () => this.getView(),
            getRevision,
            secondMs,
            signal,
          });
      } catch (error) {
        // Without a socket, for example on a full disk, each client polls by itself.
        if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
      }
      await sleepUnlessAborted(secondMs, signal);
    }
  }

  /**
   * Returns true if the lab's runtime directory exists and belongs to this user. halab processes
   * share the lab's status over a Unix socket in that directory. If the directory is missing, no
   * process can reach the machines, so there is no status to share.
   */
  private hasOwnedRunDir(): boolean {
    const runDir = dirname(this.socketPath);
    return isOwnedDir(dirname(runDir)) && isOwnedDir(runDir);
  }
}

/**
 * Returns the path of the Unix socket over which halab processes share a lab's live status. The
 * file name contains a hash of the halab version, the build time and the lab's creation time.
 * Different halab builds therefore use different sockets, because their data formats may differ. A
 * recreated lab also gets a new socket.
 */
function getSocketPath({ runDir, state }: Lab): string {
  const { mtimeMs } = statSync(fileURLToPath(import.meta.url));
  const identity = `${getPackageVersion()} ${mtimeMs} ${state.createdAt}`;
  return join(runDir, `watch-${createHash('sha256').update(identity).digest('hex').slice(0, 8)}`);
}

/**
 * Creates a `Watcher`, which provides a continuously updated view of the named lab. It does nothing
 * until its `watch` method is called.
 * @param secondMs Scales all intervals. The default is 1000; tests pass less to run faster.
 * @throws HalabError (exit code 2) if the lab does not exist.
 */
export const createWatcher = async (
  name: string,
  deps?: HandleDeps,
  secondMs?: number,
): Promise<Watcher> => new Watcher(await openPollerSession(name, deps), secondMs, deps);
