import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Tools } from '../../src/app/session/session.ts';
import type { RawObservation } from '../../src/cluster/collect.ts';
import { type Lab, type LabState, newRecord, writeLab } from '../../src/lab/lab.ts';
import type { Shell, ShellOptions, ShellResult } from '../../src/lab/machine.ts';
import type { PowerState, Provider } from '../../src/lab/providers/provider.ts';
import { HalabError } from '../../src/util/errors.ts';
import { recordedRaw } from '../fixtures/load.ts';
import { shareCourses } from './global-setup.ts';

/** A machine that answers, and does what it is told. */
const done: ShellResult = {
  reached: true,
  exitCode: 0,
  stdout: '',
  stderr: '',
  milliseconds: 1,
};

/** What is on a machine and would be saved with it. */
interface Content {
  readonly power: PowerState;
  /** The scripts of lessons that it has run. */
  readonly deeds: readonly string[];
}

/**
 * A lab whose record and files are real, in a folder of its own, and whose machines and hypervisor are this object: it
 * notes what is asked of it, keeps the power, the cables, what the machines have done and the checkpoints, and answers as it is told to.
 */
export interface LabInMemory {
  readonly lab: Lab;
  readonly tools: Tools;
  /** What was asked of the hypervisor and of the machines' shells, in order. */
  readonly asked: string[];
  readonly power: Record<string, PowerState>;
  /** The scripts of lessons that each machine has run, without those that a restore has taken back. */
  readonly deeds: Record<string, readonly string[]>;
  /** What of each machine is saved, by the checkpoint's name; a half-done one lacks a machine. */
  readonly checkpoints: Map<string, Record<string, Content>>;
  /** Machines that were paused, and whose clocks nobody has set since. */
  readonly behind: Set<string>;
  /** Whether the machines have around them what they need. */
  isPrepared: boolean;
  /** Whether there is a way into the machines beside ssh. */
  hasAgent: boolean;
  /** The recorded state that a look at the machines shows; null: they answer as to any script. */
  recorded: () => string | null;
  /** How a machine answers a script; by default it has done it. */
  answer: (machine: string, script: string) => ShellResult;
  /** Whether a ping is answered now. */
  pings: () => boolean;
  /** Called with each question before it is answered: throws where halab is to die. */
  before: (question: string) => void;
  /** Called at each moment at which halab could die or something fail: before, in the midst of and after each question. */
  at: (moment: string) => void;
  /** Makes the machines anew: nothing is on them, and nothing of them is saved. */
  renew(): void;
  remove(): void;
}

export const unreachable: ShellResult = {
  reached: false,
  exitCode: 255,
  stdout: '',
  stderr: 'No route to host',
  milliseconds: 1,
};

/** Makes such a lab; HALAB_HOME is its folder until it is removed. */
export function makeLabInMemory(record: Partial<LabState> = {}): LabInMemory {
  const home = mkdtempSync(join(tmpdir(), 'halab-memory-'));
  shareCourses(home);
  const homeBefore = process.env.HALAB_HOME;
  process.env.HALAB_HOME = home;
  const lab = writeLab(newRecord('test', { machineCount: 2, complete: true, ...record }));
  const names = lab.machines.map(({ name }) => name);
  const memory: LabInMemory = {
    lab,
    asked: [],
    power: {},
    deeds: {},
    checkpoints: new Map(),
    behind: new Set(),
    isPrepared: true,
    hasAgent: false,
    recorded: () => null,
    answer: () => done,
    pings: () => true,
    before: () => {},
    at: () => {},
    tools: {
      providerOf: () => providerIn(memory, names),
      shellOf: () => shellIn(memory),
      connectionsOf: () => ({
        drop: (machine) => moment(memory, `dropping the connection to ${machine}`),
        end: (machine) => moment(memory, `ending the connections to ${machine}`),
        isOpen: (machine) => memory.power[machine] === 'running',
        open: (machine) => memory.at(`opening a connection to ${machine}`),
        assurePorts: () => moment(memory, 'assuring the ports'),
      }),
    },
    renew() {
      for (const name of names) {
        memory.power[name] = 'running';
        memory.deeds[name] = [];
      }
      memory.checkpoints.clear();
      memory.behind.clear();
    },
    remove() {
      if (homeBefore === undefined) delete process.env.HALAB_HOME;
      else process.env.HALAB_HOME = homeBefore;
      rmSync(home, { recursive: true });
    },
  };
  memory.renew();
  return memory;
}

/** A moment of its own: what was begun beside it goes on first. */
async function moment(memory: LabInMemory, name: string): Promise<void> {
  await null;
  memory.at(name);
}

/** Does what was asked, with a moment before and after it; what only looks has none after it, since nothing has changed. */
async function ask(
  memory: LabInMemory,
  question: string,
  work: () => Promise<void> | void,
  { looks = false } = {},
): Promise<void> {
  memory.asked.push(question);
  memory.before(question);
  await moment(memory, `before: ${question}`);
  await work();
  if (!looks) await moment(memory, `after: ${question}`);
}

function providerIn(memory: LabInMemory, names: readonly string[]): Provider {
  const { power, checkpoints } = memory;
  const toPower = (machine: string, state: PowerState): void => {
    if (state === 'paused') memory.behind.add(machine);
    power[machine] = state;
  };
  const ordered = (question: string, machine: string, state: PowerState): Promise<void> =>
    ask(memory, question, () => toPower(machine, state));
  const pausedRunOn = async (): Promise<void> => {
    for (const name of names) {
      await moment(memory, `resuming ${name}`);
      if (power[name] === 'paused') power[name] = 'running';
    }
  };
  return {
    agent: memory.hasAgent ? agentIn(memory) : null,
    async states() {
      await moment(memory, 'looking at the power');
      return { ...power };
    },
    isPrepared: () => memory.isPrepared,
    prepare: () =>
      ask(memory, 'prepare', () => {
        memory.isPrepared = true;
      }),
    start: (machine) => ordered(`start ${machine}`, machine, 'running'),
    powerOff: (machine) => ordered(`power off ${machine}`, machine, 'off'),
    pause: (machine) => ordered(`pause ${machine}`, machine, 'paused'),
    canUnplug: true,
    canPause: true,
    savesMemory: true,
    noPowerSwitch: null,
    switchings: () => [],
    plug: (machine, isIn) => ask(memory, `plug ${machine} ${isIn ? 'in' : 'out'}`, () => {}),
    checkpointHolds: 'everything',
    saveCheckpoint: (name) =>
      ask(memory, `save ${name}`, async () => {
        const ran = names.filter((machine) => power[machine] === 'running');
        const saved: Record<string, Content> = {};
        checkpoints.set(name, saved);
        try {
          for (const machine of ran) {
            toPower(machine, 'paused');
            await moment(memory, `${machine} is paused, to be saved`);
          }
          for (const machine of names) {
            const then = ran.includes(machine) ? 'running' : (power[machine] ?? 'absent');
            saved[machine] = { power: then, deeds: memory.deeds[machine] ?? [] };
            await moment(memory, `${machine} is saved`);
          }
        } finally {
          await pausedRunOn();
        }
      }),
    restoreCheckpoint: (name) =>
      ask(memory, `restore ${name}`, async () => {
        for (const machine of names) {
          const saved = checkpoints.get(name)?.[machine];
          if (saved === undefined) throw new HalabError(`${machine} could not be brought back.`);
          memory.deeds[machine] = saved.deeds;
          memory.behind.add(machine);
          power[machine] = saved.power === 'running' ? 'paused' : saved.power;
          await moment(memory, `${machine} is restored`);
        }
        await pausedRunOn();
      }),
    deleteCheckpoint: (name) =>
      ask(memory, `delete ${name}`, async () => {
        for (const machine of names) {
          delete checkpoints.get(name)?.[machine];
          await moment(memory, `${name} is deleted from ${machine}`);
        }
        checkpoints.delete(name);
      }),
    async checkpoints() {
      await moment(memory, 'listing the checkpoints');
      return [...checkpoints.keys()].filter((name) =>
        names.every((machine) => checkpoints.get(name)?.[machine] !== undefined),
      );
    },
    checkpointBytes: async () => null,
    resumePaused: () => ask(memory, 'resume', pausedRunOn),
    endStrays: async () => [],
    removeOrphans: async () => [],
    dispose: () => ask(memory, 'dispose', () => {}),
  };
}

/** What a script is for, as far as a machine in memory knows it. */
const isLessons = (script: string): boolean => script.startsWith('set -e\n');
const setsClock = (script: string): boolean => /^(observe|pulse) .*'\d{10}\.\d{3}'/m.test(script);
const probeToken = (script: string): string | null =>
  /^observe '([0-9a-f]+)'/m.exec(script)?.[1] ?? null;

const shellIn = (memory: LabInMemory): Shell => ({
  async runAsRoot(machine, script, { onLine, signal } = {}) {
    if (onLine !== undefined) return goOn(memory, machine, script, { onLine, signal });
    let result = unreachable;
    const answer = (): void => {
      if (memory.power[machine] !== 'running') return;
      result = seenOn(memory, machine, script) ?? memory.answer(machine, script);
      if (setsClock(script)) memory.behind.delete(machine);
      if (isLessons(script) && result.exitCode === 0)
        memory.deeds[machine] = [...(memory.deeds[machine] ?? []), script.slice('set -e\n'.length)];
    };
    const looks = probeToken(script) !== null && !setsClock(script);
    await ask(memory, `on ${machine}: ${script}`, answer, { looks });
    return result;
  },
});

/** What goes on as long as the machine runs: its beat, which says only that it lives, or a ping. */
async function goOn(
  memory: LabInMemory,
  machine: string,
  script: string,
  { onLine, signal }: Pick<Required<ShellOptions>, 'onLine'> & Pick<ShellOptions, 'signal'>,
): Promise<ShellResult> {
  for (let sequence = 1; memory.power[machine] === 'running' && !signal?.aborted; sequence += 1) {
    const sample = memory.pings()
      ? `[1.0] 64 bytes from 192.168.56.100: icmp_seq=${sequence} ttl=64 time=1 ms`
      : `[1.0] no answer yet for icmp_seq=${sequence}`;
    onLine(script.includes('ping ') ? sample : 'alive');
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return unreachable;
}

/** The agent of a machine that lives on whatever was done to it: no cluster runs on it. */
const agentIn = (memory: LabInMemory): Shell => ({
  runAsRoot: async (machine, script) => {
    const { power, behind } = memory;
    await moment(memory, `feeling the pulse of ${machine}`);
    if (power[machine] !== 'running') return unreachable;
    if (setsClock(script)) behind.delete(machine);
    return { ...done, stdout: 'alive\n' };
  },
});

const recordings = new Map<string, RawObservation>();

/** What a look at a machine shows: as it was recorded, with the token of this look; null for any other script. */
function seenOn(memory: LabInMemory, machine: string, script: string): ShellResult | null {
  const token = probeToken(script);
  const name = token === null ? null : memory.recorded();
  if (token === null || name === null) return null;
  const recording = recordings.get(name) ?? recordedRaw(name);
  recordings.set(name, recording);
  const answer = recording.answers[machine];
  if (answer === undefined || !answer.reached) return unreachable;
  return { ...done, stdout: answer.output.replaceAll(recording.token, token) };
}
