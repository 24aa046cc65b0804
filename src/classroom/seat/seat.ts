import { join } from 'node:path';
import type { Logger } from 'pino';
import * as z from 'zod/mini';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { getUsedPercent } from '../../util/free-space.ts';
import { onAbort } from '../../util/interruption.ts';
import { getHalabHome } from '../../util/paths.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';
import { runStep } from '../../util/step.ts';
import { formatStagePosition } from '../../util/time-format.ts';
import type { Actions } from '../../web/protocol.ts';
import { buildErrorView } from '../../web/views.ts';
import { linkSharedContent } from '../shared-content.ts';
import { openSeatDesk, type SeatDesk } from './desk.ts';
import { isWaitingForGrade, readExam, runLabWork, type SeatSettings, suspendLabs } from './labs.ts';
import {
  type Job,
  type JobStatus,
  jobStatusSchema,
  keepsDeskOpen,
  limitText,
  type Orders,
  PROTOCOL_VERSION,
  type SeatStatus,
} from './protocol.ts';
import { buildExamStatus } from './report.ts';
import { Turns } from './turns.ts';

const fileSpec = {
  description: "the seat's state",
  format: 1,
  schema: z.object({
    format: z.literal(1),
    mode: z.enum(['course', 'incidents']),
    /** The latest job that has ended. The hub may not have seen its result yet. */
    job: z.nullable(jobStatusSchema),
  }),
};

type SeatFile = z.infer<typeof fileSpec.schema>;

const getSeatFile = (): string => join(getHalabHome(), 'seat.json');

/** One learner's labs and desk. It runs the hub's jobs one at a time. */
export class Seat {
  /** Called when the status may have changed. */
  onChange: () => void = () => {};
  /** The desk is closed until the first job has run, during most jobs, and until an exam is graded. */
  desk: SeatDesk | null = null;
  private readonly settings: SeatSettings;
  private readonly log: Logger;
  private readonly turns = new Turns();
  private isStopping = false;
  private interruption = new AbortController();
  private orders: Orders = { job: null, isReleased: false };
  /** The final report of the desk that was closed last. */
  private lastReport: SeatStatus['report'] = null;
  private file: SeatFile;
  private job: JobStatus | null;
  private jobEnded: Promise<void> = Promise.resolve();

  constructor(settings: SeatSettings, log: Logger) {
    this.settings = settings;
    this.log = log;
    const data = readStateFile(getSeatFile(), fileSpec, (note) => log.warn(note));
    this.file = data ?? { format: 1, mode: 'course', job: null };
    this.job = this.file.job;
  }

  /** @throws HalabError if the learner's progress cannot be read. */
  async readStatus(): Promise<SeatStatus> {
    const { desk, job } = this;
    const exam = readExam(this.settings);
    return {
      version: PROTOCOL_VERSION,
      deskId: desk?.id ?? null,
      isBusy: desk !== null && desk.runner.runningTitle !== null,
      needsTurn: this.turns.isWaiting,
      job,
      exam: exam && buildExamStatus(exam),
      diskPercent: getUsedPercent(getHalabHome()),
      report: desk === null ? this.lastReport : await desk.readReport(),
    };
  }

  /** Starts the job of the orders, unless the seat has run it. Any other job is interrupted first. */
  followOrders(orders: Orders): void {
    const { job } = orders;
    this.orders = orders;
    if (this.isStopping || job?.id === this.job?.id) return;
    if (this.job?.state === 'running') this.interruption.abort();
    else if (job !== null) this.jobEnded = this.runAndRecordJob(job);
  }

  /**
   * Interrupts the running job, and saves the VMs to disk.
   * @throws HalabError if the VMs cannot be saved.
   */
  async stop(): Promise<void> {
    this.isStopping = true;
    this.interruption.abort();
    await this.desk?.runner.stop();
    await this.jobEnded;
    await this.closeDesk();
    await suspendLabs(this.settings, () => {});
  }

  private async runAndRecordJob(job: Job): Promise<void> {
    const { id, work } = job;
    this.interruption = new AbortController();
    this.log.info({ job: id, work }, 'job started');
    this.setJob({ id, state: 'running', text: '' });
    try {
      await this.runJob(job);
      this.endJob({ id, state: 'done', text: '' });
    } catch (error) {
      // The hub sends an interrupted job again when the seat is back.
      if (this.isStopping) return;
      this.log.error({ job: id, err: error }, 'job failed');
      const { message, reason } = buildErrorView(error);
      this.endJob({ id, state: 'failed', text: limitText(`${message} ${reason ?? ''}`.trim()) });
    }
    this.followOrders(this.orders);
  }

  private async runJob({ id, work, firstLesson }: Job): Promise<void> {
    if (work.kind === 'drill') return this.runDrill(work);
    if (work.kind === 'turn') return this.runTurn();
    if (!keepsDeskOpen(work)) await this.closeDesk();
    linkSharedContent();
    await runLabWork(this.settings, work, {
      firstLesson,
      emit: this.createProgressEmitter(id),
      signal: this.interruption.signal,
      mode: this.file.mode,
      setMode: (mode) => this.save({ mode }),
    });
    if (keepsDeskOpen(work) || work.kind === 'suspend' || work.kind === 'submit') return;
    if (isWaitingForGrade(this.settings)) return;
    this.desk = await openSeatDesk(this.settings, this.file.mode, {
      waitForTurn: (emit, signal) => this.waitForTurn(emit, signal),
      isReleased: () => this.orders.isReleased,
      onError: (error) => {
        this.log.error({ err: error }, 'cannot watch the lab');
        // The hub starts a seat again when its desk is closed.
        void this.closeDesk();
      },
    });
  }

  private async waitForTurn(emit: Emit, signal: AbortSignal): Promise<void> {
    // The instructor's drill has had its turn, and nobody waits while their exam's clock runs.
    if (this.orders.job?.work.kind === 'drill' || readExam(this.settings)?.endedAt === null) return;
    const step = { step: 'wait-for-turn', title: "Waiting in the classroom's queue" };
    await runStep(emit, step, () => this.turns.wait(signal));
  }

  /** Lets the desk's waiting action run, and holds the slot of the queue until it has ended. */
  private async runTurn(): Promise<void> {
    const runner = this.desk?.runner;
    if (runner === undefined || !this.turns.grant()) return;
    onAbort(this.interruption.signal, () => void runner.stop());
    await runner.waitForEnd();
  }

  /** Runs a drill as an action of the desk, so that the learner can follow it there. */
  private async runDrill(request: Actions['drill']['request']): Promise<void> {
    if (this.desk === null) throw new HalabError('The drill did not run, because the lab is off.');
    const { runner } = this.desk;
    await runner.stop();
    onAbort(this.interruption.signal, () => void runner.stop());
    const { result } = (await runner.run('drill', request)) as Actions['drill']['response'];
    if (result.passed) return;
    const outcome = result.status === 'unknown' ? 'could not be checked' : 'failed';
    throw new HalabError(`The drill "${result.title}" ${outcome}.`, { exitCode: ExitCode.failed });
  }

  private async closeDesk(): Promise<void> {
    const { desk } = this;
    if (desk === null) return;
    this.desk = null;
    this.lastReport = null;
    this.onChange();
    await desk.close();
    // The learner may have solved something since the last status, and the next desk may show
    // another lab.
    this.lastReport = await desk.readReport().catch((error) => {
      this.log.error({ err: error }, 'cannot read the last report');
      return null;
    });
    this.onChange();
  }

  private createProgressEmitter(id: string): Emit {
    let title = '';
    let position = '';
    return (event) => {
      if (event.type === 'stage-started') position = formatStagePosition(event);
      if (event.type === 'step-started') title = position + event.title;
      else if (event.type !== 'step-progress') return;
      const text = event.type === 'step-progress' ? `${title}: ${event.text}` : title;
      this.setJob({ id, state: 'running', text: limitText(text) });
    };
  }

  private endJob(job: JobStatus): void {
    try {
      this.save({ job });
    } catch (error) {
      // The hub must learn the result even if the seat's disk is full.
      this.log.error({ err: error }, 'cannot record the job');
    }
    this.setJob(job);
  }

  private setJob(job: JobStatus): void {
    this.job = job;
    this.onChange();
  }

  private save(change: Partial<SeatFile>): void {
    this.file = { ...this.file, ...change };
    writeStateFile(getSeatFile(), fileSpec, this.file);
  }
}
