import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, rmSync } from 'node:fs';
import * as z from 'zod/mini';
import { HalabError } from '../../util/errors.ts';
import { defaultLockers, tryLock } from '../../util/flock.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { openLogFile } from '../../util/log-file.ts';
import { makeDir } from '../../util/paths.ts';
import { makeRunDir } from '../../util/private-dir.ts';
import { sendSignal, terminateProcess } from '../../util/process.ts';
import { tryReadText } from '../../util/read-file.ts';
import type { Runner } from '../../util/run.ts';
import { waitFor } from '../../util/wait.ts';
import { buildQemuCommand, type VmSpec } from '../qemu/command.ts';
import { injectDiskErrors } from '../qemu/disk-errors.ts';
import { detectQemuFeatures } from '../qemu/features.ts';
import { type Execute, QmpError, type QmpServer, withQmp } from '../qemu/qmp.ts';
import { logCommand } from '../state/command-log.ts';
import { type Lab, labFiles, readLab } from '../state/lab.ts';
import { describeVm, isCreated } from './definition.ts';
import type { PowerState } from './engine.ts';
import { getMachineDir, getQemuLog, getRamFile, getSocket } from './files.ts';
import { findQemuPids, isPoweredOn } from './processes.ts';

/** Saving or loading a machine's memory takes seconds, or minutes on a busy disk. */
const OPERATION_TIMEOUT_MS = 300_000;
const STATUS_TIMEOUT_MS = 3000;

/** Huge pages for QEMU's own heap save about 7% of CPU time under emulation (glibc manual). */
const qemuEnvironment = { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };

const statusSchema = z.object({ running: z.boolean() });

interface LaunchOptions {
  /** Further QEMU arguments, such as `-loadvm NAME`. */
  readonly args?: readonly string[];
  readonly ramFile?: VmSpec['ramFile'];
}

/** A machine on which no other process operates at the moment. */
export interface LockedMachine {
  isOn(): boolean;
  /** Starts QEMU for a machine that is off, and waits until its monitor responds. */
  launch(options?: LaunchOptions): Promise<void>;
  /** Ends QEMU if the machine is on. Returns only after the process has exited. */
  stop(): Promise<void>;
  /** Connects to the monitor of a machine that is on. */
  control<T>(work: (execute: Execute) => Promise<T>): Promise<T>;
}

/**
 * Performs one operation on a machine. Other halab processes and the fence device wait for it.
 * @param action The operation for an error message, which reads "Cannot ACTION MACHINE."
 * @throws HalabError if QEMU fails, or another operation does not end.
 */
export type Operate = <T>(
  machine: string,
  action: string,
  work: (machine: LockedMachine) => Promise<T>,
) => Promise<T>;

/** Returns the function through which all changes to a lab's machines go. */
export const createOperate =
  (lab: Lab, run: Runner): Operate =>
  async (name, action, work) => {
    const createError = (reason: string): HalabError => {
      // halab replaces an accelerator that has stopped working only while all VMs are off.
      const commands = /-accel (kvm|hvf)/.test(reason) ? ['down', 'up'] : ['up'];
      const quoted = commands.map((command) => `"${halabCommand(lab.state.name, command)}"`);
      const next = `Run ${quoted.join(' and ')}, then run the failed command again.`;
      return new HalabError(`Cannot ${action} ${name}.`, { reason, next });
    };
    if (!existsSync(lab.dir)) throw createError('The lab has been removed.');
    makeDir(labFiles.machines(lab));
    const lockFile = `${getMachineDir(lab, name)}.lock`;
    const lock = openSync(lockFile, 'a+', 0o600);
    try {
      const options = { timeoutMs: OPERATION_TIMEOUT_MS, intervalMs: 200 };
      if (!(await waitFor(() => tryLock(lock, lockFile, defaultLockers) || null, options)))
        throw createError('Another halab process uses the VM. It may be suspended by Ctrl-Z.');
      return await work({
        isOn: () => isPoweredOn(lab, name),
        launch: (launchOptions = {}) => launch(lab, run, name, launchOptions),
        stop: () => stop(lab, name),
        control: (monitorWork) => control(lab, name, monitorWork),
      });
    } catch (error) {
      if (!(error instanceof QmpError)) throw error;
      const output = (tryReadText(getQemuLog(lab, name)) ?? '').trim().split('\n').slice(-5);
      throw createError([error.message, ...output].join('\n').trim());
    } finally {
      closeSync(lock);
    }
  };

async function launch(lab: Lab, run: Runner, name: string, options: LaunchOptions): Promise<void> {
  // The machine may have been given another SSH port since the caller read the lab's state.
  const current = readLab(lab.state.name);
  let { ramFile } = options;
  if (ramFile === undefined && current.state.isBuildingImage) {
    ramFile = { path: getRamFile(lab, name), isShared: true };
    rmSync(ramFile.path, { force: true });
  }
  const vm = describeVm(current, name, await detectQemuFeatures(current.state.arch, run));
  const [program = '', ...args] = [
    ...buildQemuCommand({ ...vm, ramFile }),
    ...(options.args ?? []),
  ];
  makeRunDir(lab.runDir);
  makeDir(labFiles.logs(lab));
  const log = openLogFile(getQemuLog(lab, name), 'truncate');
  const env = { ...process.env, ...qemuEnvironment };
  const started = new Date();
  const child = spawn(program, args, {
    cwd: '/',
    env,
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  child.unref();
  let failure: string | null = null;
  child.once('error', ({ message }) => {
    failure = message;
  });
  child.once('exit', (code, signal) => {
    failure = `QEMU ${code === null ? `was killed by ${signal}` : `exited with code ${code}`}.`;
  });
  const poll = async () => failure ?? queryIsRunning(lab, name, 'control', OPERATION_TIMEOUT_MS);
  const outcome = await waitFor(poll, { timeoutMs: OPERATION_TIMEOUT_MS, intervalMs: 20 });
  const isReady = typeof outcome === 'boolean';
  const seconds = (Date.now() - started.getTime()) / 1000;
  const exitCode = isReady ? 0 : child.exitCode;
  logCommand(lab, { command: [program, ...args], started, seconds, exitCode });
  if (!isReady) throw new QmpError(outcome ?? 'QEMU started, but its monitor does not respond.');
}

/** On SIGTERM, QEMU stops the guest at once, and then writes its own qcow2 metadata to disk. */
async function stop(lab: Lab, name: string): Promise<void> {
  const pids = findQemuPids(lab, name);
  await Promise.all(pids.map(terminateProcess));
  if (isPoweredOn(lab, name)) throw new QmpError(`QEMU (pid ${pids.join(', ')}) does not exit.`);
}

function describeMonitor(lab: Lab, name: string, monitor: string, timeoutMs: number): QmpServer {
  const socket = getSocket(lab, name, monitor);
  return { kind: 'monitor', socket, timeoutMs, findPids: () => findQemuPids(lab, name) };
}

function control<T>(lab: Lab, name: string, work: (execute: Execute) => Promise<T>): Promise<T> {
  const pids = findQemuPids(lab, name);
  if (pids.length === 0) throw new QmpError(`${name} is off.`);
  // A process that SIGSTOP has suspended would never respond.
  for (const pid of pids) sendSignal(pid, 'SIGCONT');
  return withQmp(describeMonitor(lab, name, 'control', OPERATION_TIMEOUT_MS), work);
}

/** Asks a monitor whether the guest's CPUs run. Returns null if the monitor does not respond. */
async function queryIsRunning(lab: Lab, name: string, monitor: string, timeoutMs: number) {
  const server = describeMonitor(lab, name, monitor, timeoutMs);
  try {
    return statusSchema.parse(await withQmp(server, (execute) => execute('query-status'))).running;
  } catch (error) {
    if (error instanceof QmpError) return null;
    throw error;
  }
}

/**
 * Returns a machine's power state. This uses a monitor of its own and no lock, so it never delays
 * an operation. A QEMU that is too busy to respond counts as running, because checks take "paused"
 * and "off" as evidence that a node is down.
 */
export async function readPowerState(lab: Lab, name: string): Promise<PowerState> {
  const isRunning = await queryIsRunning(lab, name, 'status', STATUS_TIMEOUT_MS);
  if (isRunning !== null) return isRunning ? 'running' : 'paused';
  if (isPoweredOn(lab, name)) return 'running';
  return isCreated(lab, name) ? 'off' : 'absent';
}

/** Pauses or resumes a machine. Does nothing if the machine is off, or powers itself off. */
export const setPaused = (operate: Operate, name: string, isPaused: boolean): Promise<void> =>
  operate(name, isPaused ? 'pause' : 'resume', async (machine) => {
    try {
      await machine.control((execute) => execute(isPaused ? 'stop' : 'cont'));
    } catch (error) {
      // QEMU closes its monitor shortly before it exits.
      const options = { timeoutMs: STATUS_TIMEOUT_MS, intervalMs: 100 };
      if (!(await waitFor(() => !machine.isOn() || null, options))) throw error;
    }
  });

/** Cuts a machine's power. Returns false if the machine was off already. */
export const powerOff = (operate: Operate, name: string): Promise<boolean> =>
  operate(name, 'power off', async (machine) => {
    if (!machine.isOn()) return false;
    await machine.stop();
    return true;
  });

/**
 * Boots a machine. Returns false if the machine was running or paused already. A new QEMU has
 * working links and disks, so the lasting faults are injected again before the guest runs.
 */
export const powerOn = (lab: Lab, operate: Operate, name: string): Promise<boolean> =>
  operate(name, 'start', async (machine) => {
    if (machine.isOn()) return false;
    const listFaults = () =>
      readLab(lab.state.name).state.activeFaults.filter(
        (fault) =>
          fault.machine === name &&
          (fault.unpluggedDevices?.length || fault.failedDisk !== undefined),
      );
    const startsPaused = listFaults().length > 0;
    await machine.launch({ args: startsPaused ? ['-S'] : [] });
    if (startsPaused)
      await machine.control(async (execute) => {
        // A fault may have ended while the machine was off.
        for (const { unpluggedDevices = [], failedDisk } of listFaults()) {
          for (const device of unpluggedDevices)
            await execute('set_link', { name: device, up: false });
          if (failedDisk !== undefined) await injectDiskErrors(execute, failedDisk);
        }
        await execute('cont');
      });
    return true;
  });
