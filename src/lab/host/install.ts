import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { $, type Shell } from 'zx/core';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { getHalabHome, makeDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type ReportProgress, runStep } from '../../util/step.ts';
import { areAptListsStale, createAptProgressParser } from './apt.ts';
import type { FixPlan } from './fix.ts';
import { buildInstallCommand, needsRoot } from './packages.ts';
import {
  downloadVagrant,
  VAGRANT_INSTALL_PAGE,
  VAGRANT_PACKAGE_FILE,
  vagrantUnpackCommands,
} from './vagrant-release.ts';

// Import this module lazily, because loading zx would slow down every command.

export interface InstallOptions {
  /** The lab that suggested halab commands refer to. */
  readonly labName: string;
  readonly isRoot: boolean;
  /** True if sudo may prompt for a password on the user's terminal. */
  readonly hasTerminal: boolean;
  readonly emit: Emit;
  readonly signal: AbortSignal;
}

/** sudo resets the environment, so env(1) sets these variables after it. */
const unattendedEnv = ['DEBIAN_FRONTEND=noninteractive', 'NEEDRESTART_SUSPEND=1', 'LC_ALL=C.UTF-8'];
/** Makes apt wait up to two minutes for another apt process (apt.conf(5)). */
const aptOptions = ['--quiet', '-o', 'DPkg::Lock::Timeout=120'];
/** The exit code of a shell that cannot find a program. */
const NOT_FOUND_EXIT_CODE = 127;

/**
 * Installs the software of a plan.
 * @throws HalabError if halab cannot become root, if a download or a command fails, or (exit code
 * 130) if the signal aborts.
 */
export async function installSoftware(plan: FixPlan, options: InstallOptions): Promise<void> {
  const { signal, labName } = options;
  const env = { ...process.env, ...readProxyEnv() };
  const shell = $({ env, nothrow: true, quiet: true, stdio: ['ignore', 'pipe', 'pipe'], signal });
  const createInterruptedError = (): HalabError =>
    new HalabError('The installation was interrupted. Installed packages remain installed.', {
      next: `To continue, run: ${halabCommand(labName, 'doctor --fix')}`,
      exitCode: ExitCode.interrupted,
    });
  throwIfAborted(signal, createInterruptedError);
  const install = needsRoot(plan.installer) ? installAsRoot : installWithHomebrew;
  await install(shell, plan, options).finally(() => throwIfAborted(signal, createInterruptedError));
}

/** Returns the proxy variables that are set, in lower case, because apt reads only those. */
const readProxyEnv = (): Record<string, string> =>
  Object.fromEntries(
    ['http_proxy', 'https_proxy', 'no_proxy'].flatMap((name) => {
      const value = process.env[name] || process.env[name.toUpperCase()];
      return value ? [[name, value]] : [];
    }),
  );

/** Homebrew gets the terminal, because it asks for the user's password to install Vagrant. */
async function installWithHomebrew(shell: Shell, { packages }: FixPlan): Promise<void> {
  const command = buildInstallCommand('brew', packages);
  const { ok, exitCode } = await shell({ stdio: 'inherit' })`${command} >&2`;
  if (ok) return;
  throw new HalabError('Homebrew could not install the packages.', {
    reason: `brew exited with code ${exitCode}. Its messages are above.`,
    next: formatShellCommand(command),
  });
}

async function installAsRoot(shell: Shell, plan: FixPlan, options: InstallOptions): Promise<void> {
  const { installer, packages, vagrant } = plan;
  const { emit, signal } = options;
  const prefix = [...(await acquireRoot(shell, plan, options)), 'env', ...unattendedEnv];
  const runAsRoot = async (command: readonly string[], report: ReportProgress, cwd = '/') => {
    const extraArgs = installer === 'apt' ? aptOptions : [];
    const child = shell({ cwd })`${[...prefix, ...command, ...extraArgs]}`;
    const parseProgress = createAptProgressParser();
    for await (const line of child) {
      const progress = parseProgress(line);
      if (progress !== null) report(progress.text, progress.fraction);
    }
    const { ok, exitCode, stdall } = await child;
    throwIfAborted(signal);
    if (ok) return;
    const lastLines = stdall.trim().split('\n').slice(-8).join('\n');
    throw new HalabError('The installation failed.', {
      reason: `\`${formatShellCommand(command)}\` exited with code ${exitCode}:\n${lastLines}`,
      next: `Update this host's packages, then run: ${halabCommand(options.labName, 'doctor --fix')}`,
    });
  };

  if (packages.length > 0) {
    if (installer === 'apt' && areAptListsStale()) await updateAptLists(shell, prefix, options);
    const title = `Installing ${packages.length === 1 ? packages[0] : `${packages.length} packages`}`;
    await runStep(emit, { step: 'install', title }, (report) =>
      runAsRoot(buildInstallCommand(installer, packages), report),
    );
  }
  if (vagrant === null) return;
  const dir = join(getHalabHome(), 'doctor', `vagrant-${vagrant.version}`);
  makeDir(dir);
  await runStep(
    emit,
    { step: 'download-vagrant', title: 'Downloading Vagrant' },
    (reportProgress) => downloadVagrant(vagrant, dir, { reportProgress, signal }),
  );
  // sudo may have forgotten the password during the downloads.
  await acquireRoot(shell, plan, options);
  const commands =
    installer === 'apt'
      ? [buildInstallCommand('apt', [VAGRANT_PACKAGE_FILE])]
      : vagrantUnpackCommands;
  await runStep(emit, { step: 'install-vagrant', title: 'Installing Vagrant' }, async (report) => {
    for (const command of commands) await runAsRoot(command, report, dir);
  });
  rmSync(dir, { recursive: true });
}

/** A failure is only reported, because one unreachable repository leaves the others usable. */
async function updateAptLists(
  shell: Shell,
  prefix: readonly string[],
  { emit, signal }: InstallOptions,
): Promise<void> {
  const failure = ({ ok }: { ok: boolean }) => (ok ? null : 'apt failed');
  const step = { step: 'update', title: 'Updating the package lists', failure };
  await runStep(emit, step, () => shell`${prefix} apt-get update --quiet`);
  throwIfAborted(signal);
}

/**
 * Returns the arguments to put before a command so that the command runs as root. If sudo needs a
 * password, this function prompts for the password first.
 * @throws HalabError if sudo is not installed, cannot prompt for a password, or denies access.
 */
async function acquireRoot(
  shell: Shell,
  { installer, packages, vagrant }: FixPlan,
  { isRoot, hasTerminal }: InstallOptions,
): Promise<string[]> {
  if (isRoot) return [];
  // Pass only the names, because the URL of a proxy may contain a password.
  const sudo = [
    'sudo',
    '-n',
    ...Object.keys(readProxyEnv()).map((name) => `--preserve-env=${name}`),
  ];
  const { ok, exitCode } = await shell`${sudo} true`;
  if (ok) return sudo;
  const command = formatShellCommand(buildInstallCommand(installer, packages));
  const next = [
    ...(vagrant === null ? [] : [`Install Vagrant (${VAGRANT_INSTALL_PAGE}).`]),
    ...(packages.length === 0 ? [] : [`Run as root: ${command}`]),
  ].join(' ');
  const createError = (problem: string): HalabError =>
    new HalabError(`Installing packages requires root, but ${problem}.`, { next });
  if (exitCode === NOT_FOUND_EXIT_CODE) throw createError('sudo is not available');
  if (!hasTerminal) throw createError('sudo cannot prompt for a password without a terminal');
  if (!(await shell({ stdio: 'inherit' })`sudo -v`).ok) throw createError('sudo denied access');
  return sudo;
}
