import { formatShellCommand } from '../../util/quote.ts';

/**
 * Returns a ping(8) command line that runs until it is killed. It prints a timestamped line for
 * each reply (-D) and for each request that is still unanswered (-O).
 */
export const buildPingCommand = (address: string, intervalSeconds: number): string =>
  `ping -n -D -O -i ${intervalSeconds} ${formatShellCommand([address])}`;

/** One line of ping's output about an echo request. */
export interface PingSample {
  readonly sequence: number;
  /** When the reply arrived, in seconds on the client's clock. Null if there is none yet. */
  readonly receivedAt: number | null;
}

/**
 * Parses one line of `ping -D -O`. Returns null for a line that has no `icmp_seq` number, such as
 * the heading or the final statistics.
 */
export function parsePingSample(line: string): PingSample | null {
  const sequence = /icmp_seq=(\d+)/.exec(line)?.[1];
  if (sequence === undefined) return null;
  const at = /^\[([\d.]+)\] \d+ bytes from /.exec(line)?.[1];
  return { sequence: Number(sequence), receivedAt: at === undefined ? null : Number(at) };
}
