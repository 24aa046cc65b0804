import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, renameSync, rmSync, statSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { sleepUnlessAborted, waitFor } from '../../util/wait.ts';
import { afterLiveEvent, eventsBetween, isWhole, type LiveEvent } from './events.ts';
import type { LabNow } from './now.ts';

// How who looks at a lab's machines tells others what it sees: over a unix socket, an event a line (events.ts).

/** Letters that an event may have at most: far more than any has. */
const mostTold = 10_000_000;

/** Seconds without a word after which nobody is taken to be there, and for the first word, which comes at once. */
const patience = { later: 4, first: 2 };

interface Pace {
  /** Milliseconds that pass for a second. */
  readonly second: number;
  readonly signal: AbortSignal;
}

interface Teller extends Pace {
  now(): LabNow;
  /** How many changes there were. */
  changes(): number;
}

/**
 * Takes the place at that path, whoever had it, and tells who connects each change, and once a second how things are. Ends when
 * somebody else has taken the place; who is connected then is told more until the signal aborts.
 * @throws the error of the system when there can be no socket.
 */
export async function tellAt(path: string, teller: Teller): Promise<void> {
  const { second, signal } = teller;
  const server = createServer((socket) => void tell(socket, teller));
  const own = `${path}-${randomBytes(4).toString('hex')}`;
  try {
    server.listen(own);
    await once(server, 'listening');
    // Who could not be taken in, for want of files for instance, looks for itself.
    server.on('error', () => {});
    chmodSync(own, 0o600);
    const { ino } = statSync(own);
    // In one step: who connects finds the one before or this one, and of two that come at once the last one stays.
    renameSync(own, path);
    const isHere = (): boolean => statSync(path, { throwIfNoEntry: false })?.ino === ino;
    while (!signal.aborted && isHere()) await sleepUnlessAborted(second, signal);
    if (isHere()) rmSync(path, { force: true });
  } finally {
    server.close();
  }
}

async function tell(socket: Socket, { now, changes, second, signal }: Teller): Promise<void> {
  // Who has gone is told nothing more.
  socket.on('error', () => {});
  addAbortSignal(signal, socket);
  // Nobody is asked anything; but only who reads hears that the other has gone.
  socket.resume();
  let before: LabNow | null = null;
  while (!socket.destroyed) {
    const told = changes();
    const picture = now();
    const lines = eventsBetween(before, picture).map((event) => `${JSON.stringify(event)}\n`);
    before = picture;
    // Who reads slowly has one picture on its way, and gets the newest after that.
    await new Promise((resolve) => socket.write(lines.join(''), resolve));
    const isNew = (): true | null => (changes() === told ? null : true);
    await waitFor(isNew, { timeoutMs: second, intervalMs: second / 10, signal });
  }
}

/** What is told at that path of the lab of that name, until nobody is there, nothing more comes, or something else than a picture. */
export async function* toldAt(
  path: string,
  { lab, second, signal }: Pace & { readonly lab: string },
): AsyncGenerator<LabNow, void, undefined> {
  const socket = connect({ path, signal }).setEncoding('utf8');
  // Counted, not measured: when this very process has stood still, what was told meanwhile is heard first.
  let silent = patience.later - patience.first;
  const timer = setInterval(() => {
    silent += 1;
    if (silent > patience.later) socket.destroy();
  }, second);
  let text = '';
  let known: Partial<LabNow> = {};
  try {
    for await (const piece of socket) {
      text += piece;
      const end = text.lastIndexOf('\n');
      if (end < 0 && text.length > mostTold) return;
      if (end < 0) continue;
      let told: LabNow | null = null;
      for (const line of text.slice(0, end).split('\n')) {
        const event = JSON.parse(line) as LiveEvent;
        known = afterLiveEvent(known, event);
        if (event.type !== 'now') continue;
        if (!isWhole(known) || known.lab !== lab) return;
        told = known;
      }
      text = text.slice(end + 1);
      if (told === null) continue;
      silent = 0;
      // Of several the last is how things are.
      yield told;
    }
  } catch {
    // Nobody is there, or nobody who tells pictures: no error, since then one looks for oneself.
  } finally {
    clearInterval(timer);
    socket.destroy();
  }
}
