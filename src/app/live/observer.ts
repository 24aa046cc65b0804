import { beatScript, stirred } from '../../cluster/beat.ts';
import { observe } from '../../cluster/observe.ts';
import { dcIn, settlingReason } from '../../cluster/settling.ts';
import type { ClusterState, MachineState } from '../../cluster/state.ts';
import { lookAtFencing, questionsOf } from '../../course/checks/index.ts';
import { reachable } from '../../course/checks/select.ts';
import { unitsOf } from '../../course/units.ts';
import { accelerators } from '../../lab/accelerator.ts';
import { eventFile, follow } from '../../lab/event-log.ts';
import { type Lab, readLab } from '../../lab/lab.ts';
import { type Holder, whoIsAtWork } from '../../lab/lock.ts';
import type { PowerState } from '../../lab/providers/provider.ts';
import { sshShell } from '../../lab/ssh.ts';
import { timeOfDay } from '../../util/clock.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import { runLocally } from '../../util/local-runner.ts';
import { markOf } from '../../util/process.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import { realTools, type Session, sessionOf, type Tools } from '../session/session.ts';
import { isDrilled } from '../session/standing.ts';
import { turnsACheck } from './answers.ts';
import { Client } from './client.ts';
import { drbdIn } from './cluster.ts';
import { type LabNow, type Look, labNow, type Seen, taskAt } from './now.ts';
import { Pace } from './pace.ts';
import { afterEvent, noWork, type Work } from './work.ts';

const lookerTools: Tools = {
  ...realTools,
  shellOf: (lab) => sshShell(lab, runLocally, { onLooker: true }),
};

/**
 * Looks at a lab through dead machines, drills and resets. Each machine tells when something has changed there, and then all
 * that are heard are looked at. Who looks on changes nothing, and keeps out of the way: beside a halab that works on the lab
 * no connection is opened, and those that are open are used. It closes them before it saves, restores or removes machines.
 */
export class Observer {
  /** Told when the picture is another one. */
  onChange: () => void = () => {};
  private readonly session: Session;
  /** Milliseconds; a test has shorter ones. */
  private readonly second: number;
  /** The lab with its record as it is by now. */
  private lab: Lab;
  private atWork: Holder | null = null;
  private silence: Seen['silence'] = {};
  private power: Readonly<Record<string, PowerState>> = {};
  private readonly client: Client;
  private work: Work = noWork;
  private look: Look | null = null;
  private readonly pace: Pace;
  private lookedAt = 0;
  private blindAt = Number.NEGATIVE_INFINITY;

  /** `client`: what came of it until now, by the picture of an observer before this one. */
  constructor(session: Session, second = 1000, client: LabNow['client'] = null) {
    this.session = session;
    this.second = second;
    this.pace = new Pace(second, accelerators[session.lab.record.accelerator].watchPercent);
    this.lab = session.lab;
    this.client = new Client(session.lab, client);
  }

  /** Watches until the signal aborts. @throws what keeps the lab from being watched: that it is gone, too. */
  async watch(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.keepReading(signal),
      this.followEvents(signal),
      this.keepLooking(signal),
      this.followTask(signal),
      this.keepAsking(signal),
      ...this.lab.machines.map(({ name }) => this.keepHearing(name, signal)),
    ]);
  }

  /** The lab as it is now. */
  now(): LabNow {
    const { session, work } = this;
    // A halab that was killed has left its steps as they were.
    const steps = Object.entries(work.steps).filter(([, { process }]) => markOf(process) !== null);
    const { provider, course } = session;
    return labNow(
      {
        lab: this.lab,
        course,
        progress: session.progress(),
        look: this.look,
        againAt: this.pace.hasStirred() ? new Date(Date.now() + this.pace.dueIn()) : null,
        blind: this.blind() ?? this.notYetSeen(),
        silence: this.silence,
        power: this.power,
        client: this.client.row,
        work: { ...work, steps: Object.fromEntries(steps) },
        switching: provider.noPowerSwitch === null ? (provider.switchings().at(-1) ?? null) : null,
      },
      new Date(),
    );
  }

  private async keepReading(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.readFiles();
      await sleepUnlessAborted(this.second, signal);
    }
  }

  /** Reads what halab has written of the lab. @throws HalabError when it is gone, or was made anew. */
  private readFiles(): void {
    const lab = readLab(this.lab.record.name);
    if (lab.record.createdAt !== this.lab.record.createdAt)
      throw usageError('The lab was made anew.', 'Watch it: halab watch');
    this.lab = lab;
    this.atWork = whoIsAtWork(lab.record.name);
  }

  private async followEvents(signal: AbortSignal): Promise<void> {
    for await (const event of follow(eventFile(this.lab.record.name), { signal })) {
      this.work = afterEvent(this.work, event);
      this.onChange();
    }
  }

  /** Why the machines cannot be looked at now, in a sentence; null when they can. */
  private blind(): string | null {
    const { atWork } = this;
    const { checkpointing, complete } = this.lab.record;
    const isWhole = checkpointing === null && complete;
    if (isWhole && (atWork === null || this.lab.machines.some(({ name }) => this.isHeard(name))))
      return null;
    return atWork === null
      ? 'The machines were left half made. Carry on: halab up'
      : `halab is at work: ${atWork.purpose} (since ${timeOfDay(atWork.since)}).`;
  }

  /** What was seen before the machines were out of sight may be of before a reset: it is old until the next look. */
  private notYetSeen(): string | null {
    const isOld = this.look !== null && this.lookedAt < this.blindAt;
    return isOld ? 'The machines are looked at again in a moment.' : null;
  }

  private readonly isHeard = (machine: string): boolean => this.silence[machine] === null;

  private async keepHearing(machine: string, signal: AbortSignal): Promise<void> {
    const { shell } = this.session;
    while (!signal.aborted) {
      let why = 'another halab is at work on it';
      if (this.mayReach(machine)) {
        const onLine = (line: string): void => {
          if (line === stirred) this.pace.stir();
          this.hear(machine, null);
        };
        const { stderr } = await shell.runAsRoot(machine, beatScript(), { onLine, signal });
        why = stderr;
      }
      if (signal.aborted) return;
      // Whether it is off is known at once; the next look may take its time.
      if (this.silence[machine] !== why) await this.askPower();
      this.hear(machine, why);
      await sleepUnlessAborted(this.second, signal);
    }
  }

  /** By the files as they are now: another halab may have begun its work since they were read last. */
  private mayReach(machine: string): boolean {
    this.readFiles();
    const { checkpointing, complete } = this.lab.record;
    if (checkpointing !== null || !complete) return false;
    return this.atWork === null || this.session.connections.isOpen(machine);
  }

  private hear(machine: string, silence: string | null): void {
    if (this.silence[machine] === silence) return;
    this.silence = { ...this.silence, [machine]: silence };
    this.pace.stir();
    this.onChange();
  }

  /** Asks the hypervisor, but not while somebody else makes or removes machines: it would start again what is to end. */
  private async askPower(): Promise<void> {
    this.readFiles();
    const mayAsk = this.atWork === null || isDrilled(this.lab.record);
    try {
      // Until the answer the last one holds: a machine that is off would be "not known" with each look.
      this.power = mayAsk ? await this.session.provider.states() : {};
    } catch (error) {
      if (!(error instanceof HalabError)) throw error;
      // Not known, then. `halab status` says why.
      this.power = {};
    }
  }

  private async keepLooking(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.canLook() && this.pace.dueIn() <= 0) await this.lookAtAll();
      await sleepUnlessAborted(this.second / 5, signal);
    }
  }

  /** No machine's beat tells that the learner has another task, or what the commands of its checks would answer by now. */
  private async followTask(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const began = performance.now();
      if (!this.pace.hasStirred() && (await this.hasTaskChanged())) this.pace.stir();
      // Half as much as looks may have.
      await sleepUnlessAborted(this.pace.restAfter(2 * (performance.now() - began)), signal);
    }
  }

  private async hasTaskChanged(): Promise<boolean> {
    this.readFiles();
    const { session, lab, look } = this;
    if (look === null) return false;
    if (look.task !== taskAt(session.course, session.progress())) return true;
    if (!this.pace.isIdle() || this.atWork !== null || this.blind() !== null) return false;
    const questions = questionsOf(look.task?.checks ?? [], lab.machines);
    const asked = lab.machines.filter(
      ({ name }) => this.isHeard(name) && questions.some(({ on }) => on.includes(name)),
    );
    const answers = await observe(session.shell, asked, { questions, answersOnly: true });
    return turnsACheck(look, answers, lab.machines);
  }

  private canLook(): boolean {
    const now = performance.now();
    if (this.blind() !== null) {
      this.blindAt = now;
      // What was seen may be of before a reset: the next look waits for no rest.
      this.pace.forget();
    }
    // Machines that were saved or restored are heard again within seconds, on a busy computer within twenty: until then they would pass for dead.
    const isJustBack = now - this.blindAt < 30 * this.second;
    return this.lab.machines.every(({ name }) => {
      const mayRun = (this.power[name] ?? 'running') === 'running';
      return isJustBack && mayRun ? this.isHeard(name) : this.silence[name] !== undefined;
    });
  }

  private async lookAtAll(): Promise<void> {
    this.readFiles();
    if (this.blind() !== null) return;
    const { session, lab, look } = this;
    const { course, provider } = session;
    const task = taskAt(course, session.progress());
    const checks = task?.checks ?? [];
    const end = this.pace.begin();
    const heard = lab.machines.filter(({ name }) => this.isHeard(name));
    const dc = look === null ? null : dcIn(look.state);
    const [state] = await Promise.all([
      observe(session.shell, heard, {
        units: unitsOf(course),
        questions: questionsOf(checks, lab.machines),
        // With a DC that has gone, those that followed it are asked themselves.
        dc: heard.some(({ name }) => name === dc) ? dc : null,
        fencing: lookAtFencing(checks),
        switchings: provider.noPowerSwitch === null ? provider.switchings() : null,
      }),
      heard.length < lab.machines.length ? this.askPower() : null,
    ]);
    this.readFiles();
    // Another halab has closed the connections meanwhile: what was seen before is truer.
    if (this.blind() !== null) return;
    // Machines that are off need none, and a halab at work may have ended one on purpose.
    const noSwitch = heard.length > 0 && this.atWork === null && !provider.isPrepared();
    this.look = { state: this.withSilent(state), task, noSwitch };
    end();
    this.lookedAt = performance.now();
    if (isMoreToCome(this.look.state)) this.pace.stir();
    this.client.see(this.look.state);
    this.onChange();
  }

  /** The state with the machines that were not asked, since they are not heard. */
  private withSilent(state: ClusterState): ClusterState {
    const silent = this.lab.machines
      .filter(({ name }) => state.machines[name] === undefined)
      .map(({ name }): [string, MachineState] => {
        const reason = this.silence[name] ?? 'it does not answer';
        return [name, { name, reachable: false, reason }];
      });
    return { ...state, machines: { ...state.machines, ...Object.fromEntries(silent) } };
  }

  /** Lets a machine ask for the virtual address, once a second; another takes its place when it is gone, or has the address itself. */
  private async keepAsking(signal: AbortSignal): Promise<void> {
    const heard = (): string[] =>
      this.blind() === null ? this.lab.machines.map(({ name }) => name).filter(this.isHeard) : [];
    const onChange = (): void => this.onChange();
    while (!signal.aborted) {
      const from = this.client.whoAsks(heard());
      if (from !== null && this.mayReach(from))
        await this.client.ask(this.session.shell, from, { heard, onChange, signal });
      this.client.miss();
      await sleepUnlessAborted(this.second, signal);
    }
  }
}

/** Whether the next look will show more, whether a machine tells of a change or not. */
const isMoreToCome = (state: ClusterState): boolean =>
  settlingReason(state) !== null ||
  drbdIn(state).some(({ on }) => on.some(({ done }) => done !== null)) ||
  reachable(state).some(({ problems }) => problems.some(({ part }) => part === 'probe'));

/** The lab of that name, for who looks on. @throws HalabError when there is none (exit 2). */
export const sessionOfOnlooker = async (name: string, tools = lookerTools): Promise<Session> =>
  // What stands in files that cannot be read is told by who works with them.
  sessionOf(readLab(name), () => {}, tools);
