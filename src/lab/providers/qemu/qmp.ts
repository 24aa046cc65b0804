import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import * as z from 'zod/mini';
import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { tryParseJson } from '../../../util/read-file.ts';
import { scaleTimeout } from '../../../util/timeouts.ts';
import { waitFor } from '../../../util/wait.ts';
import type { Lab } from '../../state/lab.ts';

// A client for the QEMU Machine Protocol (QEMU manual, interop/qmp-spec).

export const getQmpSocket = (lab: Lab, machine: string): string =>
  join(lab.runDir, `${machine}.qmp`);

/**
 * Returns the value of QEMU's `-qmp` option, which sets the path of a machine's monitor socket.
 * Each machine has a different path, so halab also uses the value to recognise the machine's QEMU
 * process.
 */
export const getQmpOption = (lab: Lab, machine: string): string =>
  `unix:${getQmpSocket(lab, machine)},server=on,wait=off`;

const responseSchema = z.object({
  id: z.string(),
  return: z.optional(z.unknown()),
  error: z.optional(z.object({ desc: z.string() })),
});

/** The response timeout. Saving a machine takes seconds, and much longer on a busy disk. */
const RESPONSE_TIMEOUT_MS = 300_000;

/**
 * Errors that mean the monitor is busy. QEMU serves one client at a time and has a short backlog;
 * further clients get EAGAIN on Linux and ECONNREFUSED on macOS (connect(2)).
 */
const busyErrorCodes = ['EAGAIN', 'ECONNREFUSED'];

/**
 * Errors that occur while QEMU exits, because it closes the monitor and removes the socket first.
 */
const exitingErrorCodes = ['ECONNRESET', 'EPIPE', 'ENOENT'];

/** How long QEMU may take to exit after it has closed the monitor. */
const EXIT_TIMEOUT_MS = 10_000;

/**
 * Sends a QEMU Machine Protocol (QMP) command and returns the response. Returns null if QEMU exits
 * without responding.
 * @throws Error if QEMU rejects the command or does not respond in time. For a rejected command,
 * the error contains QEMU's message.
 */
export async function sendQmpCommand(
  path: string,
  command: { execute: string; arguments?: object },
  isAlive: () => boolean,
): Promise<{ result: unknown } | null> {
  const outcome = await waitFor(
    async () => {
      try {
        return { result: await sendOnce(path, command) };
      } catch (error) {
        if (!isAlive()) return 'ended' as const;
        const { code = '' } = error as NodeJS.ErrnoException;
        if (busyErrorCodes.includes(code)) return null;
        if (exitingErrorCodes.includes(code) && (await waitForExit(isAlive)))
          return 'ended' as const;
        throw error;
      }
    },
    { timeoutMs: RESPONSE_TIMEOUT_MS, intervalMs: 100 },
  );
  if (outcome === null) throw new Error('Timed out while connecting to the QEMU monitor.');
  return outcome === 'ended' ? null : outcome;
}

const waitForExit = async (isAlive: () => boolean): Promise<boolean> =>
  (await waitFor(() => (isAlive() ? null : true), {
    timeoutMs: EXIT_TIMEOUT_MS,
    intervalMs: 100,
  })) ?? false;

function sendOnce(path: string, command: object): Promise<unknown> {
  // Tag the request: QEMU sends a response to whichever client is connected, even if the requester
  // has been killed.
  const id = randomUUID();
  const socket = connect(path);
  return new Promise((resolve, reject) => {
    socket.setTimeout(scaleTimeout(RESPONSE_TIMEOUT_MS), () =>
      reject(new Error('QEMU does not respond.')),
    );
    socket.once('close', () =>
      reject(
        Object.assign(
          new Error('QEMU closed the monitor connection before it answered the command.'),
          { code: 'ECONNRESET' },
        ),
      ),
    );
    const lines = createInterface({ input: socket });
    for (const source of [socket, lines]) source.on('error', reject);
    // The QMP greeting and events have no id.
    lines.on('line', (line) => {
      const { data } = responseSchema.safeParse(tryParseJson(line));
      if (data?.id !== id) return;
      if (data.error === undefined) resolve(data.return);
      else reject(new Error(data.error.desc));
    });
    for (const request of [{ execute: 'qmp_capabilities' }, { ...command, id }])
      socket.write(`${JSON.stringify(request)}\n`);
  }).finally(() => socket.destroy());
}

/**
 * Creates the error that the user sees when a command to the QEMU monitor fails. The error tells
 * the user to run `halab up` and try again.
 */
export const createMonitorError = (labName: string, message: string, reason: string): HalabError =>
  new HalabError(message, {
    reason,
    next: `Run "${halabCommand(labName, 'up')}", then run the failed command again.`,
  });
