import { createConnection } from 'node:net';
import { waitFor } from '../util/wait.ts';

export interface SshAddress {
  readonly host: string;
  readonly port: number;
}

/** Milliseconds between two attempts. */
const pause = 300;

/**
 * Waits until an ssh server greets, at most so many milliseconds. QEMU's user network takes a connection at once, whether the
 * machine behind it has booted or not, and closes it when no sshd listens there yet: then another one is tried. One that is
 * silent is waited for to the end. QEMU hands on also those that were given up, and sshd starts a process for each: a busy machine
 * that was asked anew every few seconds never came to greet in time.
 * @returns null when it greets (RFC 4253, section 4.2), else why not, in words for a person.
 */
export async function untilGreeted(address: SshAddress, within: number): Promise<string | null> {
  const end = performance.now() + within;
  const answer = await waitFor(
    async () => {
      const heard = await greeting(address, Math.max(1, end - performance.now()));
      return heard === 'silent' ? null : heard;
    },
    { timeoutMs: within, intervalMs: pause },
  );
  if (answer === null) return 'it does not answer';
  // Where nobody listens the machine is off.
  return answer === 'greets' ? null : 'the connection was refused';
}

function greeting(
  { host, port }: SshAddress,
  timeout: number,
): Promise<'greets' | 'refused' | 'silent'> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, timeout });
    const end = (answer: 'greets' | 'refused' | 'silent'): void => {
      socket.destroy();
      resolve(answer);
    };
    // A server may send other lines before; one that says anything is up.
    socket.once('data', () => end('greets'));
    socket.once('timeout', () => end('silent'));
    socket.once('close', () => end('silent'));
    socket.once('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' ? 'refused' : 'silent'),
    );
  });
}
