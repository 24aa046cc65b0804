import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HandleDeps } from '../../src/app/lab/handle.ts';
import type { RawObservation } from '../../src/cluster/collect.ts';
import type { Engine, FenceEvent, PowerState } from '../../src/lab/engine/engine.ts';
import { createLabState, type Lab, type LabState, writeLab } from '../../src/lab/state/lab.ts';
import type { Shell, ShellOptions, ShellResult } from '../../src/lab/state/machine.ts';
import { HalabError } from '../../src/util/errors.ts';
import { removeRunDir } from '../../src/util/private-dir.ts';
import { recordedRaw } from '../fixtures/load.ts';
import { shareCourseCache } from './global-setup.ts';

/** The result of a script that succeeded without output. */
const success: ShellResult = {
  reached: true,
  exitCode: 0,
  stdout: '',
  stderr: '',
  durationMs: 1,
};

/** The part of a VM's state that a snapshot captures. */
interface VmSnapshot {
  readonly power: PowerState;
  /** The lesson scripts that the VM has run. */
  readonly executedScripts: readonly string[];
}

/**
 * A lab with real state files in a temporary directory, but fake VMs and a fake hypervisor. It logs
 * every call and tracks power states, executed lesson scripts and snapshots. Tests set its fields
 * to control the responses.
 */
export interface InMemoryLab {
  readonly lab: Lab;
  readonly deps: HandleDeps;
  /** Every call to the hypervisor and to the VMs' shells, in order. */
  readonly calls: string[];
  readonly power: Record<string, PowerState>;
  /** The lesson scripts that each VM has run. A restore rolls this list back. */
  readonly executedScripts: Record<string, readonly string[]>;
  /** The VM snapshots by checkpoint name. A partial checkpoint lacks some VMs. */
  readonly checkpoints: Map<string, Record<string, VmSnapshot>>;
  /** The VMs that were paused and whose clocks have not been set since. */
  readonly staleClocks: Set<string>;
  /** What the fence device has done. */
  readonly fenceEvents: FenceEvent[];
  /** Whether the lab's daemon is running. */
  isPrepared: boolean;
  /**
   * Names the fixture that a poll returns. With null, polls go to `respond` like any other script.
   */
  fixture: () => string | null;
  /** Produces a VM's response to a script. By default, every script succeeds. */
  respond: (machine: string, script: string) => ShellResult;
  /** Returns whether a ping currently gets a reply. */
  isPingAnswered: () => boolean;
  /** Runs before each logged call. Throw from it to simulate a crash. */
  beforeCall: (call: string) => void;
  /**
   * Runs at every point where halab could crash or a call could fail: before, during and after
   * calls.
   */
  onCrashPoint: (reachCrashPoint: string) => void;
  /** Recreates the VMs: all running, with no executed scripts and no snapshots. */
  recreate(): void;
  remove(): void;
}

export const unreachable: ShellResult = {
  reached: false,
  exitCode: 255,
  stdout: '',
  stderr: 'No route to host',
  durationMs: 1,
};

/** Creates an in-memory lab and points HALAB_HOME at its directory until `remove()` is called. */
export function createInMemoryLab(state: Partial<LabState> = {}): InMemoryLab {
  const home = mkdtempSync(join(tmpdir(), 'halab-memory-'));
  shareCourseCache(home);
  const previousHome = process.env.HALAB_HOME;
  process.env.HALAB_HOME = home;
  const lab = writeLab(createLabState('test', { machineCount: 2, complete: true, ...state }));
  const names = lab.machines.map(({ name }) => name);
  const memory: InMemoryLab = {
    lab,
    calls: [],
    power: {},
    executedScripts: {},
    checkpoints: new Map(),
    staleClocks: new Set(),
    fenceEvents: [],
    isPrepared: true,
    fixture: () => null,
    respond: () => success,
    isPingAnswered: () => true,
    beforeCall: () => {},
    onCrashPoint: () => {},
    deps: {
      createEngine: () => createFakeEngine(memory, names),
      createShell: () => createFakeShell(memory),
      findAccelerator: async ({ state }) => state.accelerator,
      createConnections: () => ({
        drop: (machine) => reachCrashPoint(memory, `dropping the connection to ${machine}`),
        closeAll: (machine) => reachCrashPoint(memory, `ending the connections to ${machine}`),
        isOpen: (machine) => memory.power[machine] === 'running',
        open: (machine) => memory.onCrashPoint(`opening a connection to ${machine}`),
        ensureFreePorts: () => reachCrashPoint(memory, 'checking the ports'),
      }),
    },
    recreate() {
      for (const name of names) {
        memory.power[name] = 'running';
        memory.executedScripts[name] = [];
      }
      memory.checkpoints.clear();
      memory.staleClocks.clear();
    },
    remove() {
      removeRunDir(lab.runDir);
      if (previousHome === undefined) delete process.env.HALAB_HOME;
      else process.env.HALAB_HOME = previousHome;
      rmSync(home, { recursive: true });
    },
  };
  memory.recreate();
  return memory;
}

/** Reports a crash point after yielding, so that concurrent operations get to run first. */
async function reachCrashPoint(memory: InMemoryLab, name: string): Promise<void> {
  await null;
  memory.onCrashPoint(name);
}

/**
 * Logs and performs a call, with a crash point before and after it. A read-only call has no crash
 * point after it, because it changes nothing.
 */
async function performCall(
  memory: InMemoryLab,
  call: string,
  work: () => Promise<void> | void,
  { looks = false } = {},
): Promise<void> {
  memory.calls.push(call);
  memory.beforeCall(call);
  await reachCrashPoint(memory, `before: ${call}`);
  await work();
  if (!looks) await reachCrashPoint(memory, `after: ${call}`);
}

const rejectImageOperation = (): never => {
  throw new Error('This test needs test/app/images/in-memory-images.ts.');
};

function createFakeEngine(memory: InMemoryLab, names: readonly string[]): Engine {
  const { power, checkpoints } = memory;
  const setPower = (machine: string, state: PowerState): void => {
    if (state === 'paused') memory.staleClocks.add(machine);
    power[machine] = state;
  };
  const changePower = (call: string, machine: string, state: PowerState): Promise<void> =>
    performCall(memory, call, () => setPower(machine, state));
  const resumeAll = async (): Promise<void> => {
    for (const name of names) {
      await reachCrashPoint(memory, `resuming ${name}`);
      if (power[name] === 'paused') power[name] = 'running';
    }
  };
  return {
    agent: createFakeAgent(memory),
    images: {
      restore: rejectImageOperation,
      capture: rejectImageOperation,
      linkDisks: rejectImageOperation,
    },
    async getStates() {
      await reachCrashPoint(memory, 'reading the power states');
      return { ...power };
    },
    isPrepared: () => memory.isPrepared,
    prepare: () =>
      performCall(memory, 'prepare', () => {
        memory.isPrepared = true;
      }),
    start: (machine) => changePower(`start ${machine}`, machine, 'running'),
    powerOff: (machine) => changePower(`power off ${machine}`, machine, 'off'),
    pause: (machine) => changePower(`pause ${machine}`, machine, 'paused'),
    getFenceEvents: () => [...memory.fenceEvents],
    failDisk: (machine, disk) => performCall(memory, `fail disk ${disk} of ${machine}`, () => {}),
    countDiskErrors: async () => 0,
    setLink: (machine, isIn) =>
      performCall(memory, `plug ${machine} ${isIn ? 'in' : 'out'}`, () => {}),
    saveCheckpoint: (name) =>
      performCall(memory, `save ${name}`, async () => {
        const running = names.filter((machine) => power[machine] === 'running');
        const saved: Record<string, VmSnapshot> = {};
        checkpoints.set(name, saved);
        try {
          for (const machine of running) {
            setPower(machine, 'paused');
            await reachCrashPoint(memory, `${machine} is paused, to be saved`);
          }
          for (const machine of names) {
            const savedPower = running.includes(machine) ? 'running' : (power[machine] ?? 'absent');
            saved[machine] = {
              power: savedPower,
              executedScripts: memory.executedScripts[machine] ?? [],
            };
            await reachCrashPoint(memory, `${machine} is saved`);
          }
        } finally {
          await resumeAll();
        }
      }),
    restoreCheckpoint: (name, bootReason = null) =>
      performCall(memory, `restore ${name}`, async () => {
        for (const machine of names) {
          const saved = checkpoints.get(name)?.[machine];
          if (saved === undefined) throw new HalabError(`${machine} could not be restored.`);
          memory.executedScripts[machine] = saved.executedScripts;
          memory.staleClocks.add(machine);
          power[machine] = saved.power === 'running' ? 'paused' : saved.power;
          await reachCrashPoint(memory, `${machine} is restored`);
        }
        await resumeAll();
      }).then(() => ({ bootReason })),
    deleteCheckpoint: (name) =>
      performCall(memory, `delete ${name}`, async () => {
        for (const machine of names) {
          delete checkpoints.get(name)?.[machine];
          await reachCrashPoint(memory, `${name} is deleted from ${machine}`);
        }
        checkpoints.delete(name);
      }),
    async listCheckpoints() {
      await reachCrashPoint(memory, 'listing the checkpoints');
      return [...checkpoints.keys()].filter((name) =>
        names.every((machine) => checkpoints.get(name)?.[machine] !== undefined),
      );
    },
    getCheckpointBytes: async () => 0,
    resumePaused: () => performCall(memory, 'resume', resumeAll),
    stopUntrackedMachines: async () => [],
    dispose: () => performCall(memory, 'dispose', () => {}),
  };
}

/** Recognises a lesson script by the `set -e` line that halab prepends. */
const isLessonScript = (script: string): boolean => script.startsWith('set -e\n');
const setsClock = (script: string): boolean =>
  /^(collect_state .*|clock_time=)'\d{10}\.\d{3}'/m.test(script);
const parseCollectorToken = (script: string): string | null =>
  /^collect_state '([0-9a-f]+)'/m.exec(script)?.[1] ?? null;

const createFakeShell = (memory: InMemoryLab): Shell => ({
  async runAsRoot(machine, script, { onLine, signal } = {}) {
    if (onLine !== undefined) return streamOutput(memory, machine, script, { onLine, signal });
    let result = unreachable;
    const answer = (): void => {
      if (memory.power[machine] !== 'running') return;
      result = replayObservation(memory, machine, script) ?? memory.respond(machine, script);
      if (setsClock(script)) memory.staleClocks.delete(machine);
      if (isLessonScript(script) && result.exitCode === 0)
        memory.executedScripts[machine] = [
          ...(memory.executedScripts[machine] ?? []),
          script.slice('set -e\n'.length),
        ];
    };
    const looks = parseCollectorToken(script) !== null && !setsClock(script);
    await performCall(memory, `on ${machine}: ${script}`, answer, { looks });
    return result;
  },
});

/**
 * Simulates a script that streams output while the VM is running: a ping, or a change watcher that
 * sends only keepalives.
 */
async function streamOutput(
  memory: InMemoryLab,
  machine: string,
  script: string,
  { onLine, signal }: Pick<Required<ShellOptions>, 'onLine'> & Pick<ShellOptions, 'signal'>,
): Promise<ShellResult> {
  for (let sequence = 1; memory.power[machine] === 'running' && !signal?.aborted; sequence += 1) {
    const sample = memory.isPingAnswered()
      ? `[1.0] 64 bytes from 192.168.56.100: icmp_seq=${sequence} ttl=64 time=1 ms`
      : `[1.0] no answer yet for icmp_seq=${sequence}`;
    onLine(script.includes('ping ') ? sample : 'alive');
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return unreachable;
}

/** Creates a guest agent for VMs without a cluster stack, which always pass the liveness check. */
const createFakeAgent = (memory: InMemoryLab): Shell => ({
  runAsRoot: async (machine, script) => {
    const { power, staleClocks: behind } = memory;
    await reachCrashPoint(memory, `checking the liveness of ${machine}`);
    if (power[machine] !== 'running') return unreachable;
    if (setsClock(script)) behind.delete(machine);
    return { ...success, stdout: 'alive\n' };
  },
});

const recordings = new Map<string, RawObservation>();

/**
 * Replays a VM's recorded collector output with the current poll's token. Returns null if the
 * script is not a poll or no fixture is selected.
 */
function replayObservation(
  memory: InMemoryLab,
  machine: string,
  script: string,
): ShellResult | null {
  const token = parseCollectorToken(script);
  const name = token === null ? null : memory.fixture();
  if (token === null || name === null) return null;
  const recording = recordings.get(name) ?? recordedRaw(name);
  recordings.set(name, recording);
  const answer = recording.responses[machine];
  if (answer === undefined || !answer.reached) return unreachable;
  return { ...success, stdout: answer.output.replaceAll(recording.token, token) };
}
