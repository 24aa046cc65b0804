import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, renameSync, rmSync, statSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { scaleTimeout } from '../../util/timeouts.ts';
import { sleepUnlessAborted, waitFor } from '../../util/wait.ts';
import type { LabView } from './lab-view.ts';
import { applyUpdate, diffViews, isCompleteView, type ViewUpdate } from './view-updates.ts';

// The polling process publishes view updates to other clients as NDJSON over a Unix socket.

/** The maximum length of one update, far above any real one. */
const MAX_UPDATE_CHARS = 10_000_000;

/**
 * How long a subscriber waits for an update before it considers the publisher dead. The first
 * update is sent on connect, so its timeout is shorter.
 */
const TIMEOUT_SECONDS = { next: 4, first: 2 };

interface IpcOptions {
  /** The number of milliseconds that count as one second. Tests lower it to run faster. */
  readonly secondMs: number;
  readonly signal: AbortSignal;
}

interface Publisher extends IpcOptions {
  getView(): LabView;
  /** Returns a counter that increases whenever the view changes. */
  getRevision(): number;
}

/**
 * Sends the lab's live status (`LabView`) to other halab processes over a Unix socket at `path`. An
 * existing socket at that path is replaced. Each subscriber gets an update on every change, and at
 * least once a second.
 *
 * Returns when the signal aborts, or when another process creates its own socket at `path`. In the
 * second case, subscribers that are already connected keep receiving updates until the signal
 * aborts.
 * @throws The system error if the socket cannot be created.
 */
export async function publishViews(path: string, publisher: Publisher): Promise<void> {
  const { secondMs, signal } = publisher;
  const server = createServer((socket) => void serveSubscriber(socket, publisher));
  const tempPath = `${path}-${randomBytes(4).toString('hex')}`;
  try {
    server.listen(tempPath);
    await once(server, 'listening');
    // A client that cannot be accepted, for example for lack of file descriptors, polls by itself.
    server.on('error', () => {});
    chmodSync(tempPath, 0o600);
    const { ino } = statSync(tempPath);
    // rename is atomic: a client reaches either the old socket or the new one, and if two processes
    // race, the last one wins.
    renameSync(tempPath, path);
    const ownsSocket = (): boolean => statSync(path, { throwIfNoEntry: false })?.ino === ino;
    while (!signal.aborted && ownsSocket()) await sleepUnlessAborted(secondMs, signal);
    if (ownsSocket()) rmSync(path, { force: true });
  } finally {
    server.close();
  }
}

async function serveSubscriber(
  socket: Socket,
  { getView, getRevision, secondMs, signal }: Publisher,
): Promise<void> {
  // A write error only means that the subscriber has disconnected, which ends the loop below.
  socket.on('error', () => {});
  addAbortSignal(signal, socket);
  // Subscribers send nothing, but a socket must be read to notice that the peer has closed it.
  socket.resume();
  let previous: LabView | null = null;
  while (!socket.destroyed) {
    const sentRevision = getRevision();
    const view = getView();
    const lines = diffViews(previous, view).map((update) => `${JSON.stringify(update)}\n`);
    previous = view;
    // Wait for the write, so that a slow subscriber has at most one view in flight and then gets
    // the newest one.
    await new Promise((resolve) => socket.write(lines.join(''), resolve));
    const hasChanged = (): true | null => (getRevision() === sentRevision ? null : true);
    await waitFor(hasChanged, {
      timeoutMs: secondMs,
      scale: false,
      intervalMs: secondMs / 10,
      signal,
    });
  }
}

/**
 * Connects to the Unix socket at `path` and yields each `LabView` (the lab's live status) that
 * another halab process publishes there. The iteration ends without an error if no process is
 * listening, if no data arrives for a few seconds, or if the data is not a view of the named lab.
 */
export async function* subscribeToViews(
  path: string,
  { lab, secondMs, signal }: IpcOptions & { readonly lab: string },
): AsyncGenerator<LabView, void, undefined> {
  const socket = connect({ path, signal }).setEncoding('utf8');
  // Count timer ticks instead of elapsed time. If this process was suspended, it then reads the
  // pending updates before it can time out.
  const maxIdleTicks = scaleTimeout(TIMEOUT_SECONDS.next);
  let idleTicks = maxIdleTicks - scaleTimeout(TIMEOUT_SECONDS.first);
  const timer = setInterval(() => {
    idleTicks += 1;
    if (idleTicks > maxIdleTicks) socket.destroy();
  }, secondMs);
  let buffer = '';
  let partialView: Partial<LabView> = {};
  try {
    for await (const chunk of socket) {
      buffer += chunk;
      const end = buffer.lastIndexOf('\n');
      if (end < 0 && buffer.length > MAX_UPDATE_CHARS) return;
      if (end < 0) continue;
      let latest: LabView | null = null;
      for (const line of buffer.slice(0, end).split('\n')) {
        const update = JSON.parse(line) as ViewUpdate;
        partialView = applyUpdate(partialView, update);
        if (update.type !== 'tick') continue;
        if (!isCompleteView(partialView) || partialView.lab !== lab) return;
        latest = partialView;
      }
      buffer = buffer.slice(end + 1);
      if (latest === null) continue;
      idleTicks = 0;
      // If several views arrived together, only the last one is current.
      yield latest;
    }
  } catch {
    // There is no publisher, or it sent invalid data. The caller then polls by itself.
  } finally {
    clearInterval(timer);
    socket.destroy();
  }
}
