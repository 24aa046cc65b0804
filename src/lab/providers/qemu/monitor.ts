import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import * as z from 'zod/mini';
import { HalabError } from '../../../util/errors.ts';
import { jsonIn } from '../../../util/read-file.ts';
import { waitFor } from '../../../util/wait.ts';
import type { Lab } from '../../lab.ts';

// How a machine's QEMU is told things: its monitor, by the QEMU Machine Protocol (QEMU's manual, interop/qmp-spec).

export const monitorSocket = (lab: Lab, machine: string): string =>
  join(lab.runFolder, `${machine}.qmp`);

/** What QEMU is started with to listen there. No other process has that word, so it tells whose QEMU it is. */
export const monitorWord = (lab: Lab, machine: string): string =>
  `unix:${monitorSocket(lab, machine)},server=on,wait=off`;

const answerSchema = z.object({
  id: z.string(),
  return: z.optional(z.unknown()),
  error: z.optional(z.object({ desc: z.string() })),
});

/** Milliseconds: to save a machine takes seconds, and much longer on a busy disk. */
const answerWithin = 300_000;

/** QEMU serves one at a time, and lets few wait: Linux says the first to the others, macOS the second (connect(2)). */
const whileBusy = ['EAGAIN', 'ECONNREFUSED'];

/** A QEMU that ends closes its monitor and removes the socket first. */
const whileEnding = ['ECONNRESET', 'EPIPE', 'ENOENT'];

/** Milliseconds in which it is gone then. */
const endsWithin = 10_000;

/**
 * Has the QEMU at a socket do a command of QMP. @returns its answer; null when that QEMU ends before it gives one.
 * @throws Error with QEMU's own words when it refuses, or when it does not answer.
 */
export async function askMonitor(
  path: string,
  command: { execute: string; arguments?: object },
  lives: () => boolean,
): Promise<{ answer: unknown } | null> {
  const done = await waitFor(
    async () => {
      try {
        return { answer: await once(path, command) };
      } catch (error) {
        if (!lives()) return 'ended' as const;
        const { code = '' } = error as NodeJS.ErrnoException;
        if (whileBusy.includes(code)) return null;
        if (whileEnding.includes(code) && (await ends(lives))) return 'ended' as const;
        throw error;
      }
    },
    { timeoutMs: answerWithin, intervalMs: 100 },
  );
  if (done === null) throw new Error('QEMU takes no connection.');
  return done === 'ended' ? null : done;
}

const ends = async (lives: () => boolean): Promise<boolean> =>
  (await waitFor(() => (lives() ? null : true), { timeoutMs: endsWithin, intervalMs: 100 })) ??
  false;

function once(path: string, command: object): Promise<unknown> {
  // QEMU answers whoever is connected when it is done, also when a halab had asked that was killed since.
  const id = randomUUID();
  const socket = connect(path);
  return new Promise((resolve, reject) => {
    socket.setTimeout(answerWithin, () => reject(new Error('QEMU does not answer.')));
    socket.once('close', () =>
      reject(Object.assign(new Error('QEMU has closed its monitor.'), { code: 'ECONNRESET' })),
    );
    const lines = createInterface({ input: socket });
    for (const source of [socket, lines]) source.on('error', reject);
    // Its greeting and its events have no id.
    lines.on('line', (line) => {
      const { data } = answerSchema.safeParse(jsonIn(line));
      if (data?.id !== id) return;
      if (data.error === undefined) resolve(data.return);
      else reject(new Error(data.error.desc));
    });
    for (const each of [{ execute: 'qmp_capabilities' }, { ...command, id }])
      socket.write(`${JSON.stringify(each)}\n`);
  }).finally(() => socket.destroy());
}

/** The error of a command that failed, for a person. */
export const monitorError = (what: string, reason: string): HalabError =>
  new HalabError(what, { reason, next: 'halab up, then the same command again' });
