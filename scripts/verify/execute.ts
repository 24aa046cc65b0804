import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../src/util/paths.ts';
import { formatShellCommand } from '../../src/util/quote.ts';
import type { Ending } from './outcomes.ts';
import type { Run } from './plan.ts';
import type { Job } from './records.ts';

export const OUTPUT_FILE = 'output.log';

/** A repeat gets the same lab, and so replaces whatever a killed attempt has left. */
export const getLabName = ({ name }: Run): string =>
  `verify-${createHash('sha256').update(name).digest('hex').slice(0, 6)}`;

/** Runs a command with its output in a file. Returns a sentence if it fails, or else null. */
async function runCommand(command: readonly string[], logFile: string, signal?: AbortSignal) {
  const [program = '', ...args] = command;
  appendFileSync(logFile, `$ ${formatShellCommand(command)}\n`);
  const output = { file: logFile, append: true };
  const result = await execa(program, args, {
    ...{ cwd: packageRoot, stdin: 'ignore', stdout: output, stderr: output, buffer: false },
    // halab deletes its VMs after SIGTERM. A terminal's Ctrl-C must not reach it as well.
    ...{ reject: false, detached: true, forceKillAfterDelay: false },
    ...(signal && { cancelSignal: signal }),
  });
  return result.failed ? `A command ended with ${result.signal ?? result.exitCode}.` : null;
}

/** Runs the commands for some jobs until one fails, and then deletes their lab. */
export async function executeRun(
  run: Run,
  jobs: readonly Job[],
  { dir, signal }: { readonly dir: string; readonly signal: AbortSignal },
): Promise<Ending> {
  const labName = getLabName(run);
  const launcher = run.speed === 'laptop' ? ['scripts/laptop-speed.ts'] : ['scripts/start.mjs'];
  const halab = [process.execPath, ...launcher, '--lab', labName, '--yes'];
  const logFile = join(dir, OUTPUT_FILE);
  mkdirSync(dir, { recursive: true });
  let failure: string | null = null;
  for (const command of run.listCommands({ halab, labName, dir, jobs }))
    failure ??= await runCommand(command, logFile, signal);
  const isInterrupted = signal.aborted && failure !== null;
  const speedLine = /^Laptop speed: .*/m.exec(readFileSync(logFile, 'utf8'))?.[0] ?? null;
  const speedProblem = speedLine?.startsWith('Laptop speed: reached') ? null : speedLine;
  const leftover = await runCommand([...halab, 'destroy'], logFile);
  return { dir, failure: failure ?? leftover, isInterrupted, speedProblem };
}
