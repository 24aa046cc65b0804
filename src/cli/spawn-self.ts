import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { halabCommand } from '../util/halab-command.ts';
import type { BackgroundCommand } from './terminal/watch.ts';

const buildArgv = (labName: string, args: readonly string[]): string[] => [
  process.argv[1] ?? '',
  '--lab',
  labName,
  ...args,
];

/**
 * Runs a halab subcommand in a child process that is attached to this terminal. Waits until the
 * child exits and ignores its exit code.
 */
export async function runInForeground(labName: string, args: readonly string[]): Promise<void> {
  await once(spawn(process.execPath, buildArgv(labName, args), { stdio: 'inherit' }), 'exit');
}

/**
 * Runs a halab subcommand in a detached child process and captures the child's output.
 *
 * The child is detached so that Ctrl-Z does not suspend it. The child may have injected a fault
 * into the cluster, and a suspended child could not revert that fault. The child keeps running even
 * if this process is killed.
 */
export function runInBackground(labName: string, args: readonly string[]): BackgroundCommand {
  const child = spawn(process.execPath, buildArgv(labName, args), {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  let output = '';
  // The streams are missing if no file descriptor was available. An error event then follows.
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  return {
    ended: once(child, 'close').then(
      ([exitCode]) => ({ succeeded: exitCode === 0, output }),
      (error: Error) => ({
        succeeded: false,
        output: `Could not start ${halabCommand(labName, args.join(' '))}: ${error.message}\n`,
      }),
    ),
    stop: () => void child.kill('SIGINT'),
  };
}
