import { isUtf8 } from 'node:buffer';
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';

/** The most that a file of a few pages may have; what is larger is something else. */
const mostBytes = 16 * 1024 * 1024;

/**
 * What an ordinary file holds. Whoever reads a pipe waits for somebody who writes, and a device may have no end: what
 * lies where a file is expected may be anything, as in a course or a lab that somebody else has made.
 * @throws Error for what is no ordinary file or too large; the errors of open(2) and read(2).
 */
export function readOrdinaryFile(path: string, most = mostBytes): Buffer {
  const file = openToRead(path);
  try {
    const found = fstatSync(file);
    if (!found.isFile()) throw new Error(`it is ${kindOf(found)}; expected an ordinary file`);
    if (found.size > most)
      throw new Error(`it has ${found.size} bytes; expected at most ${most} bytes`);
    return readFileSync(file);
  } finally {
    closeSync(file);
  }
}

/** What a file holds; null when it cannot be read: a process's files go with it, at any moment. */
export function textOf(path: string): string | null {
  try {
    const file = openToRead(path);
    try {
      return readFileSync(file, 'utf8');
    } finally {
      closeSync(file);
    }
  } catch {
    return null;
  }
}

/** Without O_NONBLOCK a pipe without a writer cannot even be opened (fifo(7)). */
const openToRead = (path: string): number =>
  openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);

function kindOf(found: ReturnType<typeof fstatSync>): string {
  if (found.isDirectory()) return 'a folder';
  return found.isFIFO() ? 'a pipe' : 'a device';
}

/** The value that a text of JSON is; undefined for what is none: others write it, and may be cut short. */
export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** The text in bytes of UTF-8, without a byte order mark. @throws NotText when they are not UTF-8. */
export function textIn(bytes: Buffer): string {
  const text = bytes.toString('utf8');
  if (!isUtf8(bytes)) throw new NotText(firstDifference(bytes, Buffer.from(text)), bytes);
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

/** Bytes that are no text in UTF-8. */
export class NotText extends Error {
  /** The line of the first byte that is wrong, from 1. */
  readonly line: number;

  constructor(at: number, bytes: Buffer) {
    super(`it is not UTF-8 (byte ${at + 1})`);
    this.line = bytes.subarray(0, at).toString('latin1').split('\n').length;
  }
}

/** What a lenient decoder has replaced is where its result differs. */
function firstDifference(one: Buffer, other: Buffer): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  return at;
}
