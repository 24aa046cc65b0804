import { spawnSync } from 'node:child_process';
import { HalabError } from './errors.ts';

const MAX_ATTEMPTS = 3;

/**
 * Runs ps(1) and returns its output, which is empty if no process matches. Times are in UTC,
 * because a laptop's time zone can change.
 * @throws HalabError if ps fails. Empty output would make a running VM look powered off.
 */
export function runPs(...args: string[]): string {
  // Keep the character set, or ps would escape the non-ASCII characters in a path.
  const { LC_ALL, ...inherited } = process.env;
  const env = { ...inherited, LC_CTYPE: LC_ALL || inherited.LC_CTYPE, LC_TIME: 'C', TZ: 'UTC0' };
  for (let attempt = 1; ; attempt++) {
    const { status, signal, error, stdout, stderr } = spawnSync('ps', args, {
      encoding: 'utf8',
      maxBuffer: 64 * 1024 * 1024,
      env,
    });
    if (status === 0 || (status === 1 && stderr === '')) return stdout;
    // Ctrl-C reaches every process in the terminal, so a single failure proves nothing.
    if (attempt === MAX_ATTEMPTS)
      throw new HalabError('Cannot list the processes of this host.', {
        reason: `ps failed: ${error?.message ?? signal ?? stderr.trim()}`,
        next: 'Check that the command "ps" works, then run the failed command again.',
      });
  }
}
