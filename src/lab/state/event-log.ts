import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Emit, WorkEvent } from '../../util/events.ts';
import { appendToLog } from '../../util/log-file.ts';
import { tryParseJson } from '../../util/read-file.ts';
import { redact } from '../../util/redact.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import { getLabDir } from './lab.ts';

// Every halab process appends its progress events to a per-lab NDJSON file, which other processes
// can follow.

/** The size at which the file is rotated. One previous file is kept. */
const MAX_LOG_BYTES = 2_000_000;

/** A logged event, with its time (ISO 8601, UTC) and the pid of the process that emitted it. */
export type LoggedEvent = WorkEvent & { readonly at: string; readonly process: number };

/**
 * Returns the path of a lab's event log. halab processes append their progress events to this file,
 * one JSON object per line.
 */
export const getEventLogFile = (labName: string): string =>
  join(getLabDir(labName), 'log', 'events.jsonl');

/** Appends an event to a lab's event log as one line of JSON, with secrets redacted. */
export function logEvent(labName: string, event: WorkEvent, now = new Date()): void {
  const line = JSON.stringify(
    { at: now.toISOString(), process: process.pid, ...event },
    (_key, value: unknown) => (typeof value === 'string' ? redact(value) : value),
  );
  appendToLog(getEventLogFile(labName), `${line}\n`, MAX_LOG_BYTES);
}

/** Wraps an event handler so that each event is first appended to the lab's event log. */
export const withEventLog =
  (labName: string, emit: Emit): Emit =>
  (event) => {
    logEvent(labName, event);
    emit(event);
  };

interface FollowOptions {
  /** Stops following the file. */
  readonly signal: AbortSignal;
  /** The time between two reads of the file. */
  readonly intervalMs?: number;
}

/**
 * Follows an event log like `tail -F` and yields each event, until the signal aborts. The file need
 * not exist yet and may be rotated. A partly written line is read once it is complete. Invalid
 * lines are skipped.
 * @throws Any file system error other than ENOENT.
 */
export async function* followEvents(
  file: string,
  { signal, intervalMs = 200 }: FollowOptions,
): AsyncGenerator<LoggedEvent, void, undefined> {
  let reader = openLineReader(file);
  try {
    while (!signal.aborted) {
      // Check for rotation before reading, so that lines written just before it are not lost.
      const isRotated = reader !== null && !reader.isCurrent(file);
      for (const line of reader?.readLines() ?? []) {
        const event = parseEvent(line);
        if (event !== null) yield event;
      }
      if (isRotated) reader?.close();
      if (reader === null || isRotated) reader = openLineReader(file);
      await sleepUnlessAborted(intervalMs, signal);
    }
  } finally {
    reader?.close();
  }
}

interface LineReader {
  /** Returns whether the path still refers to the open file and the file has not been truncated. */
  isCurrent(file: string): boolean;
  /** Yields the complete lines that were written since the last call. */
  readLines(): Generator<string, void, undefined>;
  close(): void;
}

/**
 * Opens a file and returns a reader that yields the file's lines from the beginning. Returns null
 * if the file does not exist.
 */
function openLineReader(file: string): LineReader | null {
  let fd: number;
  try {
    fd = openSync(file, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  const { ino, dev } = fstatSync(fd);
  let offset = 0;
  let pending = Buffer.alloc(0);
  return {
    isCurrent(path) {
      const stats = statSync(path, { throwIfNoEntry: false });
      return stats !== undefined && stats.ino === ino && stats.dev === dev && stats.size >= offset;
    },
    *readLines() {
      const chunk = Buffer.alloc(65_536);
      for (let count = readSync(fd, chunk, 0, chunk.length, offset); count > 0;) {
        offset += count;
        pending = Buffer.concat([pending, chunk.subarray(0, count)]);
        for (let end = pending.indexOf('\n'); end >= 0; end = pending.indexOf('\n')) {
          const line = pending.toString('utf8', 0, end);
          pending = pending.subarray(end + 1);
          yield line;
        }
        count = readSync(fd, chunk, 0, chunk.length, offset);
      }
    },
    close: () => closeSync(fd),
  };
}

function parseEvent(line: string): LoggedEvent | null {
  const event = tryParseJson(line) as Partial<LoggedEvent> | null | undefined;
  return typeof event?.type === 'string' ? (event as LoggedEvent) : null;
}
