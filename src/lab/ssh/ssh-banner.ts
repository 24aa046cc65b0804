import { createConnection } from 'node:net';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';

export interface SshAddress {
  readonly host: string;
  readonly port: number;
}

/** The delay between two connection attempts. */
const RETRY_INTERVAL_MS = 300;

/**
 * Waits until an SSH server sends its banner (RFC 4253, section 4.2).
 *
 * While the guest is booting, QEMU's port forwarding accepts connections and then closes them. The
 * function therefore reconnects after a connection is closed. It does not reconnect while a
 * connection is open but silent, because each new connection makes sshd fork and slows a busy
 * machine down further.
 * @returns Null if the banner arrived, otherwise a short reason to show to the user.
 */
export async function waitForSshBanner(
  address: SshAddress,
  timeoutMs: number,
): Promise<string | null> {
  const deadline = performance.now() + scaleTimeout(timeoutMs);
  const result = await waitFor(
    async () => {
      const attempt = await readBanner(address, Math.max(1, deadline - performance.now()));
      return attempt === 'silent' ? null : attempt;
    },
    { timeoutMs, intervalMs: RETRY_INTERVAL_MS },
  );
  if (result === null) return 'the machine does not respond';
  // A refused connection means that the machine is off.
  return result === 'received' ? null : 'the connection was refused';
}

function readBanner(
  { host, port }: SshAddress,
  timeoutMs: number,
): Promise<'received' | 'refused' | 'silent'> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, timeout: timeoutMs });
    const finish = (result: 'received' | 'refused' | 'silent'): void => {
      socket.destroy();
      resolve(result);
    };
    // A server may send other lines before its banner, so any data shows that it is up.
    socket.once('data', () => finish('received'));
    socket.once('timeout', () => finish('silent'));
    socket.once('close', () => finish('silent'));
    socket.once('error', (error: NodeJS.ErrnoException) =>
      finish(error.code === 'ECONNREFUSED' ? 'refused' : 'silent'),
    );
  });
}
