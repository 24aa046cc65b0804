// Creates and controls the emulated host. Its QEMU and ssh run in a sandbox with the same Debian 13
// root file system, so they end with the sandbox.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { waitFor } from '../../../src/util/wait.ts';
import { enterRoot, TestFailure } from '../host/namespace.ts';
import { copyHostFile, copyNpmSettings, ensureRoot } from '../host/root.ts';
import {
  cloneDir,
  createShell,
  createStudentShell,
  MINUTE_SECONDS,
  runRequiredStep,
  type Shell,
  type ShellTarget,
} from '../host/steps.ts';

/** The value of HALAB_TIMEOUT_SCALE on the emulated host. It multiplies the test's timeouts too. */
const TIMEOUT_SCALE = 10;

const project = fileURLToPath(new URL('../../../', import.meta.url));
/** The sandbox's directory for the disk image, the SSH key and the console log. */
export const vmDir = '/var/lib/halab-kvm';
const scriptsDir = '/root/kvm';
const HALAB_HOME = '/home/student/.local/share/halab/';

export const sandboxEnvironment = {
  HOME: '/root',
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  LANG: 'C.UTF-8',
};

export interface EmulatedHost {
  readonly root: Shell;
  /** The shell of the ordinary user. */
  readonly student: Shell;
  /** The sandbox, which has the same programs and the same user as the emulated host. */
  readonly sandbox: { readonly root: Shell; readonly student: Shell };
  /** Replaces the user's halab home on one side with that of the other side. */
  copyHomeTo(destination: 'host' | 'sandbox'): Promise<void>;
  /** Closes a user's SSH connection. The user's next command logs in again. */
  logOut(user: 'root' | 'student'): Promise<void>;
  /** Waits until the host accepts a login and systemd has finished the boot. */
  waitForBoot(): Promise<void>;
}

export function connectToHost(sandbox: ShellTarget): EmulatedHost {
  const createUserShell = (user: string) =>
    createShell(sandbox, {
      wrapper: [`${scriptsDir}/ssh.sh`, vmDir, user],
      command: 'halab',
      timeoutScale: TIMEOUT_SCALE,
    });
  const root = createUserShell('root');
  const sandboxRoot = createShell(sandbox);
  return {
    root,
    student: createUserShell('student'),
    sandbox: { root: sandboxRoot, student: createStudentShell(sandbox) },
    async copyHomeTo(destination) {
      const paths = [HALAB_HOME, `root@kvm-host:${HALAB_HOME}`];
      if (destination === 'sandbox') paths.reverse();
      const options = '--archive --hard-links --sparse --whole-file --delete';
      await sandboxRoot.run(`rsync ${options} -e 'ssh -F ${vmDir}/ssh_config' ${paths.join(' ')}`, {
        timeoutSeconds: 20 * MINUTE_SECONDS,
      });
    },
    async logOut(user) {
      await sandboxRoot.run(`ssh -F ${vmDir}/ssh_config -O exit ${user}@kvm-host`);
    },
    async waitForBoot() {
      await retry(() => root.run('true', { timeoutSeconds: 15 }));
      await root.run('systemctl is-system-running --wait || { systemctl --failed; false; }');
    },
  };
}

/**
 * Repeats `work` until it succeeds.
 * @throws The last TestFailure of `work` after ten minutes.
 */
export async function retry(work: () => Promise<unknown>): Promise<void> {
  let lastFailure: unknown;
  const attempt = async () => {
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof TestFailure)) throw error;
      lastFailure = error;
      return null;
    }
  };
  const options = { timeoutMs: 10 * MINUTE_SECONDS * 1000, scale: false, intervalMs: 5000 };
  if ((await waitFor(attempt, options)) === null) throw lastFailure;
}

interface HostOptions {
  /** An empty directory for the sandbox's overlay. */
  readonly workDir: string;
  readonly cacheDir: string;
  /** The halab homes that may contain a built box. */
  readonly homes: readonly string[];
  readonly logFile: string;
}

/** Installs halab's HEAD and a built box on a new disk image, and boots the emulated host. */
export async function startHost({ workDir, cacheDir, homes, logFile }: HostOptions) {
  const layer = join(workDir, 'upper');
  await runRequiredStep('a fresh clone of HEAD, and its box', () => copyProject(layer, homes));
  let root = '';
  await runRequiredStep('root file system of the emulated host', async () => {
    root = await ensureRoot(cacheDir, 'debian13-vm');
    return root;
  });
  copyHostFile(layer, '/etc/resolv.conf');
  const environment = { ...sandboxEnvironment, ...copyNpmSettings(root, layer) };
  const { pid } = await enterRoot(root, workDir, ['tini', '--', 'sleep', 'infinity']);
  rmSync(logFile, { force: true });
  const sandbox = { pid, environment, logFile };
  const { run } = createShell(sandbox);
  await runRequiredStep('install halab and write the disk image', async () => {
    await run(`${scriptsDir}/prepare.sh ${vmDir} ${TIMEOUT_SCALE}`, {
      timeoutSeconds: 20 * MINUTE_SECONDS,
    });
  });
  await runRequiredStep('boot the emulated host', async () => {
    await run(`${scriptsDir}/boot.sh ${vmDir} ${await findFreePort()}`);
    await connectToHost(sandbox).waitForBoot();
  });
  return sandbox;
}

/**
 * Copies a clone of HEAD, this test's scripts and the box into the overlay's upper layer.
 * @returns The commit's hash and subject.
 * @throws TestFailure if no home has the box. The emulated host has no network to build one.
 */
function copyProject(layer: string, homes: readonly string[]): string {
  const readOutput = (executable: string, ...args: string[]) =>
    execFileSync(executable, args, { encoding: 'utf8' }).trim();
  const clone = join(layer, cloneDir);
  mkdirSync(clone, { recursive: true });
  readOutput('git', 'clone', '--quiet', '--depth', '1', `file://${project}`, clone);
  cpSync(fileURLToPath(new URL('.', import.meta.url)), join(layer, scriptsDir), {
    recursive: true,
  });
  const hash = readOutput('bash', join(clone, 'vagrant/box/build.sh'), '--print-hash');
  const box = homes
    .map((home) => join(home, 'boxes', hash))
    .find((dir) => existsSync(join(dir, 'halab-debian13.box')));
  if (box === undefined)
    throw new TestFailure(
      `There is no current box in ${homes.join(' or ')}. Build one: npm start -- box build`,
    );
  cpSync(box, join(layer, 'root/.local/share/halab/boxes', hash), { recursive: true });
  return readOutput('git', '-C', clone, 'log', '-1', '--format=%h %s');
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
