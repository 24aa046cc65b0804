import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { noteCommand } from '../../lab/command-log.ts';
import { assertMachine, type Lab, readLab } from '../../lab/lab.ts';
import { getLabFiles } from '../../lab/layout.ts';
import { patiently, sshCommand, sshShell } from '../../lab/ssh.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { runLocally } from '../../util/local-runner.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { canAsk, type GlobalOptions, labName, sayWhatStands } from './context.ts';

/** Opens a shell on a machine, or runs one command there, whatever stands in the lab and whoever works on it; exits as that did. */
export async function shell(
  global: GlobalOptions,
  machine: string,
  words: readonly string[],
): Promise<ExitCode> {
  const lab = readLab(labName(global));
  // Also while another halab works on the lab: what it has broken is said, and stands in nobody's way.
  sayWhatStands(lab);
  return openShell(lab, machine, words);
}

/**
 * Gives the terminal to a shell (or a command) on a machine until it ends.
 * @throws HalabError when there is no such machine (exit 2) or it cannot be reached (exit 3).
 */
export async function openShell(
  lab: Lab,
  machine: string,
  words: readonly string[] = [],
): Promise<ExitCode> {
  assertMachine(lab, machine);
  if (words.length === 0 && !canAsk()) {
    throw usageError(
      'A shell needs a terminal.',
      `Run one command: halab shell ${machine} -- hostname`,
    );
  }
  // The guide shows the first lesson, which says to log in, while it makes the machines.
  if (!lab.record.complete && !existsSync(getLabFiles.sshConfig(lab))) {
    throw new HalabError(`${machine} is not ready yet.`, {
      reason: 'The machines are still being made, or that was broken off.',
      next: 'Wait until halab says that they are up. If no halab is at work: halab up',
    });
  }
  // Of its own connection: the kept one would go with a shell that is stopped by force.
  const options = ['-o', 'ControlPath=none', ...patiently, ...(canAsk() ? ['-t'] : [])];
  const [program = '', ...args] = sshCommand(lab, machine, lineOf(words), options);
  const started = new Date();
  const child = spawn(program, args, { stdio: 'inherit' });
  // Ctrl-C is for the program on the machine.
  const ignore = (): void => {};
  process.on('SIGINT', ignore);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', resolve);
  });
  process.off('SIGINT', ignore);
  noteCommand(lab, {
    // The words as they were typed: quoted twice, a secret among them would not be recognised.
    command: sshCommand(lab, machine, words, options),
    started,
    seconds: (Date.now() - started.getTime()) / 1000,
    exitCode: code,
  });
  // ssh(1) ends with 255 when it fails itself, and with whatever the command ended with: that may be 255 too.
  if (code === 255 && !(await sshShell(lab, runLocally).runAsRoot(machine, 'true')).reached) {
    const { standing } = readLab(lab.record.name).record;
    throw new HalabError(`${machine} cannot be reached.`, {
      next: standing.some((fault) => fault.machine === machine)
        ? 'Wait until it is back, or see what is broken: halab status'
        : 'halab status, then: halab up',
    });
  }
  return (code ?? ExitCode.interrupted) as ExitCode;
}

/** What ssh is to run: nothing for a shell; a single word is a line for the machine's shell, as ssh and vagrant take it. */
const lineOf = (words: readonly string[]): readonly string[] =>
  words.length > 1 ? [formatShellCommand(words)] : words;
