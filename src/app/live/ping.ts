import { formatShellCommand } from '../../util/quote.ts';
import type { Samples } from './samples.ts';

/**
 * Returns a ping(8) command line that sends one request a second until it is killed. It prints a
 * line for each reply, and for each request that is still unanswered (-O).
 */
export const buildPingCommand = (address: string): string =>
  `ping -n -D -O -i 1 ${formatShellCommand([address])}`;

/**
 * Parses one line of `ping -D -O`. Returns null for a line that has no `icmp_seq` number, such as
 * the heading or the final statistics.
 */
export function parsePingSample(line: string): Samples[number] | null {
  const sequence = /icmp_seq=(\d+)/.exec(line)?.[1];
  if (sequence === undefined) return null;
  const isAnswered = /^\[[\d.]+\] \d+ bytes from /.test(line);
  return { sequence: Number(sequence), result: isAnswered ? 'answered' : 'lost' };
}
