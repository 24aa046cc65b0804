// Runs commands in the root file system of another distribution, in private mount and PID
// namespaces.

import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const enterScript = fileURLToPath(new URL('enter.sh', import.meta.url));

/** An expected kind of test failure. Its message is printed without a stack trace. */
export class TestFailure extends Error {}

export interface Namespace {
  /** The namespace's PID 1, as the host sees it. */
  readonly pid: number;
  /** Lists the processes in the namespace, including zombies, except init and its `sleep`. */
  listOthers(): number[];
  /** Lists all processes in the namespace, by their PID on the host. */
  listAll(): number[];
}

const namespaceParents = new Set<ChildProcess>();

/**
 * Starts a command as PID 1 of new mount and PID namespaces. Their processes and mounts end with
 * that command, and the command ends with this process, even after `kill -9`.
 */
export function spawnInNamespace(...command: string[]) {
  const unshare = ['unshare', '--mount', '--pid', '--fork', '--kill-child'];
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...unshare, ...command], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  namespaceParents.add(child);
  child.once('exit', () => namespaceParents.delete(child));
  return child;
}

/** Kills everything that `spawnInNamespace` started, and waits until it has exited. */
export async function killNamespaces() {
  await Promise.all(
    [...namespaceParents].map((child) => {
      const exited = new Promise((resolve) => child.once('exit', resolve));
      // Because of --kill-child, the namespace's PID 1 dies with unshare.
      child.kill('SIGKILL');
      return exited;
    }),
  );
}

/**
 * Starts collecting a child's stdout and stderr. Returns a function that gives the output so far.
 */
export function collectOutput(child: ChildProcess): () => string {
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (data) => {
      output += data;
    });
  return () => output;
}

/**
 * Mounts an overlay, stored in `workDir`, on the root file system and starts `init` in it.
 * @throws TestFailure if the root file system cannot be entered.
 */
export async function enterRoot(
  root: string,
  workDir: string,
  init: readonly string[],
): Promise<Namespace> {
  const child = spawnInNamespace(enterScript, root, workDir, ...init);
  const getOutput = collectOutput(child);
  await new Promise<void>((resolve, reject) => {
    child.stdout.on('data', () => {
      if (/^entered$/m.test(getOutput())) resolve();
    });
    child.once('exit', () =>
      reject(new TestFailure(`Could not enter the root file system: ${getOutput()}`)),
    );
  });
  const [pid] = listHostPids().filter((candidate) => readParentPid(candidate) === child.pid);
  if (pid === undefined) throw new TestFailure('The namespace has no PID 1.');
  const namespace = readPidNamespace(pid);
  const listAll = () =>
    listHostPids().filter((candidate) => readPidNamespace(candidate) === namespace);
  return {
    pid,
    listOthers: () => listAll().filter((candidate) => candidate !== pid && !isInitSleep(candidate)),
    listAll,
  };
}

/**
 * Runs a command in the namespaces of the given process.
 * @returns The combined output and the exit code, which is 124 or 137 after a timeout.
 */
export async function runInside(
  pid: number,
  command: readonly string[],
  {
    dir,
    environment,
    timeoutSeconds,
  }: { dir: string; environment: NodeJS.ProcessEnv; timeoutSeconds: number },
) {
  const nsenterOptions = ['--target', String(pid), '--mount', '--pid', `--wdns=${dir}`];
  const child = spawn(
    'nsenter',
    [...nsenterOptions, 'timeout', '--kill-after=10', String(timeoutSeconds), ...command],
    { stdio: ['ignore', 'pipe', 'pipe'], env: environment },
  );
  const getOutput = collectOutput(child);
  const closed = new Promise((resolve) => child.once('close', resolve));
  const code = await new Promise((resolve) => child.once('exit', resolve));
  // Daemons that halab starts can keep the pipes open, so do not wait long for them to close.
  await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, 500))]);
  return { code, output: getOutput() };
}

const listHostPids = () =>
  readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .map(Number);

/** Returns the result of reading from /proc, or null if the process has exited in the meantime. */
function tryRead<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}

const readPidNamespace = (pid: number) => tryRead(() => readlinkSync(`/proc/${pid}/ns/pid`));
const isInitSleep = (pid: number) =>
  tryRead(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8')) === 'sleep\0infinity\0';
const readStatusField = (pid: number, name: string) =>
  tryRead(() =>
    new RegExp(`^${name}:\\s*(.*)$`, 'm').exec(readFileSync(`/proc/${pid}/status`, 'utf8')),
  )?.[1] ?? '';
const readParentPid = (pid: number) => Number(readStatusField(pid, 'PPid'));

/** Describes a process for a failure message, as in "123 qemu-system-x86, Z (zombie), parent 1". */
export const describeProcess = (pid: number) =>
  `${pid} ${readStatusField(pid, 'Name')}, ${readStatusField(pid, 'State')}, parent ${readStatusField(pid, 'PPid')}`;
