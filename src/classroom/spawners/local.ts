import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { findFreePorts } from '../../lab/ssh/ports.ts';
import { findProcesses } from '../../util/command-line.ts';
import { writeFileDurably } from '../../util/durable-file.ts';
import { HalabError } from '../../util/errors.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { makeDir } from '../../util/paths.ts';
import {
  getProcessIdentity,
  isProcessAlive,
  sendSignal,
  terminateProcess,
} from '../../util/process.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';
import { waitFor } from '../../util/wait.ts';
import { type Confinement, getSeatHome } from './accounts.ts';
import { type SeatIdentity, type Spawner, STOP_TIMEOUT_SECONDS } from './spawner.ts';

const HOST = '127.0.0.1';
/** A seat that keeps crashing is started at most this often. */
const RESTART_INTERVAL_MS = 5000;
/** The only variables of the hub that a seat inherits. Others may hold secrets. */
const INHERITED_VARIABLES = ['PATH', 'LANG', 'TZ', 'HALAB_TIMEOUT_SCALE'];

const KEY_HASH_FILE = 'key.sha256';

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

export interface LocalSpawner extends Spawner {
  /** Kills only the seat's process. Its VMs keep running, and the next `start` takes them over. */
  restart(seat: SeatIdentity): Promise<void>;
  /**
   * @throws HalabError if the seat has not saved its VMs. The seat and the VMs have then ended
   * nevertheless, so the next call succeeds.
   */
  stop(seat: SeatIdentity): Promise<void>;
  /** Stops the seat with this number, whatever its key is. Throws like `stop`. */
  stopByNumber(number: number): Promise<void>;
  /** Removes the seat with this number, whatever its key is. */
  removeByNumber(number: number): Promise<void>;
}

export const getSeatDir = (dir: string, number: number): string => join(dir, String(number));

export const getSharedDir = (dir: string): string => join(dir, 'shared');

/** Lists the numbers of the seats that have a directory in `dir`, in ascending order. */
export const listSeatNumbers = (dir: string): number[] =>
  (existsSync(dir) ? readdirSync(dir) : [])
    .filter((name) => /^[1-9]\d*$/.test(name))
    .map(Number)
    .sort((a, b) => a - b);

/** Creates a spawner that runs each seat as a process on this host. The seats outlive the hub. */
export function createLocalSpawner({ dir, command, confine }: LocalSpawnerOptions): LocalSpawner {
  const getDir = (number: number): string => getSeatDir(dir, number);
  const getProcessFile = (number: number): string => join(getDir(number), 'process.json');
  const readProcess = (number: number) =>
    readStateFile(getProcessFile(number), processFile, printNotesToStderr);
  const endProcess = async (number: number, signal: NodeJS.Signals): Promise<void> => {
    const known = readProcess(number);
    if (known === null || !isProcessAlive(known)) return;
    sendSignal(known.pid, signal);
    const wait = { timeoutMs: STOP_TIMEOUT_SECONDS * 1000, intervalMs: 100 };
    const hasEnded = await waitFor(() => (isProcessAlive(known) ? null : true), wait);
    if (hasEnded === null && signal !== 'SIGKILL') await endProcess(number, 'SIGKILL');
  };
  const stopByNumber = async (number: number): Promise<void> => {
    if (readProcess(number) === null) return;
    await endProcess(number, 'SIGTERM');
    const home = getSeatHome(getDir(number));
    // A seat powers off its VMs once it has saved them.
    const unsavedPids = findVmPids(home);
    await Promise.all(unsavedPids.map(terminateProcess));
    await confine(number).killProcesses();
    if (unsavedPids.length > 0)
      throw new HalabError(`Seat ${number} did not save its VMs, so halab powered them off.`, {
        reason: `They will boot from their disks. The seat's log is ${join(home, 'seat.log')}.`,
      });
  };
  const removeByNumber = async (number: number): Promise<void> => {
    await endProcess(number, 'SIGKILL');
    await confine(number).remove();
  };
  const ifOwned =
    (work: (number: number) => Promise<void>) =>
    async ({ number, key }: SeatIdentity): Promise<void> => {
      if (!belongsToOtherKey(getDir(number), key)) await work(number);
    };
  return {
    async start({ number, key }) {
      if (belongsToOtherKey(getDir(number), key))
        return {
          problem: `The storage of seat ${number} belongs to another seat with that number. The instructor must remove this seat, and its learner must join again.`,
        };
      const known = readProcess(number);
      if (known !== null && isProcessAlive(known)) return { host: HOST, port: known.port };
      if (known !== null && Math.abs(Date.now() - known.spawnedAtMs) < RESTART_INTERVAL_MS)
        return { problem: "The seat's process has exited. halab will start it again." };
      recordKey(getDir(number), key);
      await confine(number).prepare();
      const [port = 0] = await findFreePorts(1);
      const wrapped = confine(number).wrap([...command, '--port', String(port)]);
      const pid = await spawnDetached(wrapped, buildEnvironment(dir, getDir(number), key));
      const { started = '' } = getProcessIdentity(pid) ?? {};
      try {
        const record = { pid, started, port, spawnedAtMs: Date.now() };
        writeStateFile(getProcessFile(number), processFile, record);
      } catch (error) {
        // Without the record, the next call would start a second process for this seat.
        sendSignal(pid, 'SIGKILL');
        throw error;
      }
      return { host: HOST, port };
    },
    list: async () => listSeatNumbers(dir),
    restart: ifOwned((number) => endProcess(number, 'SIGKILL')),
    stop: ifOwned(stopByNumber),
    remove: ifOwned(removeByNumber),
    stopByNumber,
    removeByNumber,
  };
}

const hashKey = (key: string): string => createHash('sha256').update(key).digest('hex');

function recordKey(seatDir: string, key: string): void {
  const file = join(seatDir, KEY_HASH_FILE);
  makeDir(seatDir);
  if (!existsSync(file)) writeFileDurably(file, hashKey(key));
}

/** A directory without a hash belongs to nobody, because the hash is written before any data. */
function belongsToOtherKey(seatDir: string, key: string): boolean {
  const file = join(seatDir, KEY_HASH_FILE);
  return existsSync(file) && readFileSync(file, 'utf8') !== hashKey(key);
}

/** Finds the QEMU processes of the labs in a HALAB_HOME, by the path of their kernel. */
const findVmPids = (home: string): number[] =>
  (existsSync(home) ? findProcesses('qemu-system', statSync(home).uid) : [])
    .filter(({ args }) => args.some((arg) => arg.startsWith(`${home}/`)))
    .map(({ pid }) => pid);

/** The key is in the environment, because other users can read a process's arguments. */
const buildEnvironment = (dir: string, seatDir: string, key: string) => ({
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
