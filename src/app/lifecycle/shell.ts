import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { buildSshCommand, createSshShell, getInteractiveSshOptions } from '../../lab/ssh/ssh.ts';
import { logCommand } from '../../lab/state/command-log.ts';
import { assertMachineExists, type Lab, labFiles, readLab } from '../../lab/state/lab.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { runLocally } from '../../util/local-runner.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { isInteractive } from '../../util/tty.ts';
import { assertStartupComplete } from '../lab/startup.ts';

/**
 * Attaches this process's stdio to a shell or a command on a VM and returns its exit code.
 * @throws HalabError if the machine does not exist (exit 2) or is unreachable (exit 3).
 */
export async function openShell(
  lab: Lab,
  machine: string,
  args: readonly string[] = [],
): Promise<ExitCode> {
  assertMachineExists(lab, machine);
  if (args.length === 0 && !isInteractive()) {
    throw usageError(
      'An interactive shell needs a terminal.',
      `Run a single command instead: ${halabCommand(lab.state.name, `shell ${machine} -- hostname`)}`,
    );
  }
  // The guided course shows the first lesson, which asks the learner to log in, while it creates
  // the VMs. Logging in is allowed as soon as the SSH configuration exists.
  if (!existsSync(labFiles.sshConfig(lab))) assertStartupComplete(lab);
  // Use a separate connection, because killing this shell would also close a shared ControlMaster.
  const sshOptions = [
    ...['-o', 'ControlPath=none'],
    ...getInteractiveSshOptions(),
    ...(isInteractive() ? ['-t'] : []),
  ];
  const started = new Date();
  const exitCode = await runAttached(buildSshCommand(lab, machine, quoteForSsh(args), sshOptions));
  logCommand(lab, {
    // Log the arguments as typed. Redaction would not recognise a secret that is quoted twice.
    command: buildSshCommand(lab, machine, args, sshOptions),
    started,
    seconds: (Date.now() - started.getTime()) / 1000,
    exitCode,
  });
  // ssh(1) exits with 255 on its own errors, but the remote command may also have exited with 255.
  if (exitCode === 255) await assertReachable(lab, machine);
  return (exitCode ?? ExitCode.interrupted) as ExitCode;
}

/** Runs a command with inherited stdio. Returns its exit code, or null if a signal killed it. */
async function runAttached([executable = '', ...args]: readonly string[]): Promise<number | null> {
  const child = spawn(executable, args, { stdio: 'inherit' });
  // Ctrl-C is meant for the remote command, not for halab.
  const ignoreSignal = (): void => {};
  process.on('SIGINT', ignoreSignal);
  const exitCode = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', resolve);
  });
  process.off('SIGINT', ignoreSignal);
  return exitCode;
}

/**
 * Throws a HalabError if SSH cannot reach the machine. The error suggests a next step, such as
 * starting the VMs or waiting for an injected fault to end.
 */
async function assertReachable(lab: Lab, machine: string): Promise<void> {
  if ((await createSshShell(lab, runLocally).runAsRoot(machine, 'true')).reached) return;
  const currentLab = readLab(lab.state.name);
  assertStartupComplete(currentLab);
  const { name, activeFaults } = currentLab.state;
  throw new HalabError(`${machine} is unreachable.`, {
    next: activeFaults.some((fault) => fault.machine === machine)
      ? `The VM has an active fault. Wait until the fault ends, or list the active faults with: ${halabCommand(name, 'status')}`
      : `Check the VMs with "${halabCommand(name, 'status')}", then start them with "${halabCommand(name, 'up')}".`,
  });
}

/**
 * Prepares the arguments of a remote command for ssh. Several arguments are quoted and joined into
 * one command line. A single argument is passed unchanged, so that the remote shell can interpret
 * it, as in 'ls | wc -l'.
 */
const quoteForSsh = (args: readonly string[]): readonly string[] =>
  args.length > 1 ? [formatShellCommand(args)] : args;
