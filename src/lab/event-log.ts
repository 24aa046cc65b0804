import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Emit, WorkEvent } from '../util/events.ts';
import { appendToLog } from '../util/log-file.ts';
import { jsonIn } from '../util/read-file.ts';
import { redact } from '../util/redact.ts';
import { sleepUnlessAborted } from '../util/wait.ts';
import { getLabDir } from './lab.ts';

// What every halab tells while it works on a lab, in a file that another process can follow: an object of JSON a line.

/** Bytes of the file; beyond them it is put aside, and the one that was put aside before goes. */
const mostBytes = 2_000_000;

/** An event as it stands in the file: when it was told (ISO 8601, UTC), and the process that told it. */
export type LoggedEvent = WorkEvent & { readonly at: string; readonly process: number };

/** The file with the events of the lab of that name. */
export const eventFile = (lab: string): string => join(getLabDir(lab), 'log', 'events.jsonl');

/** Appends an event, without secrets, as one line. */
export function noteEvent(lab: string, event: WorkEvent, now = new Date()): void {
  const line = JSON.stringify(
    { at: now.toISOString(), process: process.pid, ...event },
    (_key, value: unknown) => (typeof value === 'string' ? redact(value) : value),
  );
  appendToLog(eventFile(lab), `${line}\n`, mostBytes);
}

/** Tells on what it is told, and notes it in that lab's file. */
export const recorded =
  (lab: string, emit: Emit): Emit =>
  (event) => {
    noteEvent(lab, event);
    emit(event);
  };

interface FollowOptions {
  /** Ends the following. */
  readonly signal: AbortSignal;
  /** Milliseconds between two looks at the file. */
  readonly pause?: number;
}

/**
 * The events in such a file, as they come, until the signal aborts: also from a file that is not there yet, and across
 * its being put aside. A line counts once it is whole; what is no event is passed over.
 * @throws what keeps the file from being read, except that it is not there.
 */
export async function* follow(
  file: string,
  { signal, pause = 200 }: FollowOptions,
): AsyncGenerator<LoggedEvent, void, undefined> {
  let reader = openLines(file);
  try {
    while (!signal.aborted) {
      // Whether it was put aside is asked first: what was written until then is still read below.
      const isAside = reader !== null && !reader.isStill(file);
      for (const line of reader?.lines() ?? []) {
        const event = parsed(line);
        if (event !== null) yield event;
      }
      if (isAside) reader?.close();
      if (reader === null || isAside) reader = openLines(file);
      await sleepUnlessAborted(pause, signal);
    }
  } finally {
    reader?.close();
  }
}

interface Lines {
  /** Whether the path still leads to the file that is read, and that was not cut off. */
  isStill(file: string): boolean;
  /** The whole lines that came since the last call. */
  lines(): Generator<string, void, undefined>;
  close(): void;
}

/** A file's lines from its start; null when it is not there. */
function openLines(file: string): Lines | null {
  let fd: number;
  try {
    fd = openSync(file, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  const { ino, dev } = fstatSync(fd);
  let at = 0;
  let half = Buffer.alloc(0);
  return {
    isStill(path) {
      const now = statSync(path, { throwIfNoEntry: false });
      return now !== undefined && now.ino === ino && now.dev === dev && now.size >= at;
    },
    *lines() {
      const piece = Buffer.alloc(65_536);
      for (let count = readSync(fd, piece, 0, piece.length, at); count > 0; ) {
        at += count;
        half = Buffer.concat([half, piece.subarray(0, count)]);
        for (let end = half.indexOf('\n'); end >= 0; end = half.indexOf('\n')) {
          const line = half.toString('utf8', 0, end);
          half = half.subarray(end + 1);
          yield line;
        }
        count = readSync(fd, piece, 0, piece.length, at);
      }
    },
    close: () => closeSync(fd),
  };
}

function parsed(line: string): LoggedEvent | null {
  const event = jsonIn(line) as Partial<LoggedEvent> | null | undefined;
  return typeof event?.type === 'string' ? (event as LoggedEvent) : null;
}
