import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { findFreePorts } from '../../lab/ssh/ports.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { makeDir } from '../../util/paths.ts';
import { getProcessIdentity, isProcessAlive, sendSignal } from '../../util/process.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';
import { waitFor } from '../../util/wait.ts';
import { type Confinement, getSeatHome } from './accounts.ts';
import { type SeatIdentity, type Spawner, STOP_TIMEOUT_SECONDS } from './spawner.ts';

const HOST = '127.0.0.1';
/** A seat that keeps crashing is started at most this often. */
const RESTART_INTERVAL_MS = 5000;
/** The only variables of the hub that a seat inherits. Others may hold secrets. */
const INHERITED_VARIABLES = ['PATH', 'LANG', 'TZ', 'HALAB_TIMEOUT_SCALE'];

const processFile = {
  description: "a seat's process",
  format: 1,
  schema: z.object({ pid: z.int(), started: z.string(), port: z.int(), spawnedAtMs: z.number() }),
};

export interface LocalSpawnerOptions {
  /** The directory with one subdirectory for each seat, and the shared content. */
  readonly dir: string;
  /** The command that runs a seat. The spawner adds `--port`. */
  readonly command: readonly string[];
  confine(number: number): Confinement;
}

export const getSeatDir = (dir: string, number: number): string => join(dir, String(number));

export const getSharedDir = (dir: string): string => join(dir, 'shared');

/** Creates a spawner that runs each seat as a process on this host. The seats outlive the hub. */
export function createLocalSpawner(options: LocalSpawnerOptions): Spawner {
  const getDir = ({ number }: SeatIdentity): string => getSeatDir(options.dir, number);
  const confine = (seat: SeatIdentity) => options.confine(seat.number);
  const getProcessFile = (seat: SeatIdentity): string => join(getDir(seat), 'process.json');
  const readProcess = (seat: SeatIdentity) =>
    readStateFile(getProcessFile(seat), processFile, printNotesToStderr);
  const endProcess = async (seat: SeatIdentity, signal: NodeJS.Signals): Promise<void> => {
    const known = readProcess(seat);
    if (known === null || !isProcessAlive(known)) return;
    sendSignal(known.pid, signal);
    const wait = { timeoutMs: STOP_TIMEOUT_SECONDS * 1000, intervalMs: 100 };
    const hasEnded = await waitFor(() => (isProcessAlive(known) ? null : true), wait);
    if (hasEnded === null && signal !== 'SIGKILL') await endProcess(seat, 'SIGKILL');
  };
  return {
    async start(seat) {
      const known = readProcess(seat);
      if (known !== null && isProcessAlive(known)) return { host: HOST, port: known.port };
      if (known !== null && Math.abs(Date.now() - known.spawnedAtMs) < RESTART_INTERVAL_MS)
        return { problem: "The seat's process has exited. halab will start it again." };
      makeDir(getDir(seat));
      chmodSync(getDir(seat), 0o711);
      await confine(seat).prepare();
      const [port = 0] = await findFreePorts(1);
      const command = confine(seat).wrap([...options.command, '--port', String(port)]);
      const pid = await spawnDetached(command, buildEnvironment(options.dir, getDir(seat), seat));
      const { started = '' } = getProcessIdentity(pid) ?? {};
      try {
        const record = { pid, started, port, spawnedAtMs: Date.now() };
        writeStateFile(getProcessFile(seat), processFile, record);
      } catch (error) {
        // Without the record, the next call would start a second process for this seat.
        sendSignal(pid, 'SIGKILL');
        throw error;
      }
      return { host: HOST, port };
    },
    async stop(seat) {
      if (readProcess(seat) === null) return;
      await endProcess(seat, 'SIGTERM');
      await confine(seat).killProcesses();
    },
    async remove(seat) {
      await endProcess(seat, 'SIGKILL');
      await confine(seat).remove();
    },
  };
}

/** The key is in the environment, because other users can read a process's arguments. */
const buildEnvironment = (dir: string, seatDir: string, { key }: SeatIdentity) => ({
  ...Object.fromEntries(INHERITED_VARIABLES.map((name) => [name, process.env[name]])),
  HOME: getSeatHome(seatDir),
  HALAB_HOME: getSeatHome(seatDir),
  HALAB_SHARED_DIR: getSharedDir(dir),
  HALAB_SEAT_KEY: key,
});

async function spawnDetached(command: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const [program = '', ...args] = command;
  const child = spawn(program, args, { env, cwd: '/', detached: true, stdio: 'ignore' });
  await once(child, 'spawn');
  child.unref();
  return child.pid as number;
}
