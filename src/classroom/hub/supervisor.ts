import { setMaxListeners } from 'node:events';
import type { Logger } from 'pino';
import { waitForAbort } from '../../util/interruption.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import { Broadcaster } from '../../web/broadcaster.ts';
import { TokenBucket } from '../../web/rate-limit.ts';
import type { SeatView } from '../protocol.ts';
import type { Role } from '../seat/protocol.ts';
import type { Spawner } from '../spawners/spawner.ts';
import { LearnerQuota } from './quota.ts';
import { SeatLink } from './seat-link.ts';
import type { SeatRecord } from './state.ts';

const RETRY_INTERVAL_MS = 5000;
/** A seat that has been taken over could otherwise keep the hub busy with jobs. */
const AUTOMATIC_JOB_LIMIT = { burst: 5, perSecond: 1 / 30 };

/**
 * Makes one seat's process match its record, and holds what the hub knows about the seat only while
 * the hub runs.
 */
export class SeatSupervisor {
  readonly record: SeatRecord;
  /** Null unless the seat should be running. */
  link: SeatLink | null = null;
  /** True once the spawner has removed the seat. */
  isRemoved = false;
  /** When the seat was last used, in milliseconds since the epoch. */
  usedAtMs = Date.now();
  /** When the hub first saw the latest admitted job and its step, in milliseconds since the epoch. */
  progress: { jobId: string; startedAtMs: number; step: string; stepStartedAtMs: number } | null =
    null;
  /** The terminal that the learner has selected. */
  tab: SeatView['tab'] = null;
  /** When the last start failed, in milliseconds since the epoch. */
  failedAtMs = 0;
  /** The number of WebSockets that pages have open to this seat's desk. */
  readonly sockets: Record<Role, number> = { learner: 0, watch: 0, type: 0 };
  readonly views = new Broadcaster<SeatView>(() => 'seat');
  readonly quota = new LearnerQuota();
  readonly automaticJobs = {
    starts: new TokenBucket(AUTOMATIC_JOB_LIMIT),
    turns: new TokenBucket(AUTOMATIC_JOB_LIMIT),
    submissions: new TokenBucket(AUTOMATIC_JOB_LIMIT),
  };
  private isRestartDue = false;
  private readonly removing = new AbortController();
  /** Aborts when the record asks for another state of the process, or the hub stops. */
  private goalChanged = new AbortController();
  private goal: SeatRecord['process'] | null = null;

  constructor(record: SeatRecord) {
    this.record = record;
    // Each of those WebSockets listens to this signal.
    setMaxListeners(0, this.removed);
  }

  /** Aborts when the seat is being removed. */
  get removed(): AbortSignal {
    return this.removing.signal;
  }

  /** Starts, stops or removes the seat's process as its record says, until the signal aborts. */
  async run(spawner: Spawner, log: Logger, onChange: () => void, signal: AbortSignal) {
    while (!signal.aborted && !this.isRemoved) {
      this.goal = this.record.process;
      this.goalChanged = new AbortController();
      const ended = this.goalChanged.signal;
      try {
        if (this.goal === 'running') {
          this.link = new SeatLink(this.record);
          if (this.isRestartDue) await spawner.restart(this.record);
          this.isRestartDue = false;
          await this.link.run(spawner, log, onChange, ended);
        } else if (this.goal === 'stopped') {
          await spawner.stop(this.record);
          await waitForAbort(ended);
        } else {
          await spawner.remove(this.record);
          this.isRemoved = true;
        }
      } catch (error) {
        log.error({ err: error, goal: this.goal }, 'cannot stop or remove the seat');
        await sleepUnlessAborted(RETRY_INTERVAL_MS, ended);
      }
      this.link = null;
      onChange();
    }
  }

  /** Reacts to a change of `record.process`. */
  applyRecord(): void {
    if (this.record.process === 'removed') this.removing.abort();
    if (this.goal !== this.record.process) this.interrupt();
  }

  /** Replaces the process of a running seat. The seat keeps its work, and repeats its job. */
  restart(): void {
    this.isRestartDue = this.goal === 'running';
    this.progress = null;
    this.failedAtMs = 0;
    this.interrupt();
  }

  /** Makes `run` look at the record and at its signal again. */
  interrupt(): void {
    this.goalChanged.abort();
  }
}
