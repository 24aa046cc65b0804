import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Beside } from '../terminal/watch.ts';

const wordsFor = (lab: string, words: readonly string[]): string[] => [
  process.argv[1] ?? '',
  '--lab',
  lab,
  ...words,
];

/** Runs a command of this halab's as if it were typed here. */
export async function runHere(lab: string, words: readonly string[]): Promise<void> {
  await once(spawn(process.execPath, wordsFor(lab, words), { stdio: 'inherit' }), 'exit');
}

/**
 * Runs a command of this halab's without the terminal, whose keys do not reach it: Ctrl-Z would leave a drill's fault standing. When
 * this halab is killed, the command goes on to its end.
 */
export function runBeside(lab: string, words: readonly string[]): Beside {
  const child = spawn(process.execPath, wordsFor(lab, words), {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  let said = '';
  // Without a file to be had there is none, and an error follows.
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
  return {
    ended: once(child, 'close').then(
      ([exitCode]) => ({ isFine: exitCode === 0, said }),
      (error: Error) => ({
        isFine: false,
        said: `halab ${words.join(' ')} could not be started: ${error.message}\n`,
      }),
    ),
    stop: () => void child.kill('SIGINT'),
  };
}
