import { createHash } from 'node:crypto';
import { closeSync, fsyncSync, ftruncateSync, openSync } from 'node:fs';
import { writeAllAt } from '../../util/durable-file.ts';

const BLOCK_BYTES = 4096;
const zeroBlock = Buffer.alloc(BLOCK_BYTES);

/** Writes a new file from a stream of chunks. Blocks of zeros become holes and take no space. */
export interface SparseFileWriter {
  write(chunk: Buffer): void;
  /** Flushes the file to disk, and returns the SHA-256 of its contents in hex. */
  finish(): string;
  /** Releases the file descriptor. It is safe to call this repeatedly. */
  close(): void;
}

/** Creates a file that only the user can read. Throws if the file exists. */
export function createSparseFile(path: string): SparseFileWriter {
  const fd = openSync(path, 'wx', 0o600);
  const hash = createHash('sha256');
  let sizeBytes = 0;
  let isClosed = false;
  const writeRange = (chunk: Buffer, from: number, to: number): void => {
    writeAllAt(fd, chunk.subarray(from, to), sizeBytes + from);
  };
  return {
    write(chunk) {
      hash.update(chunk);
      let dataStart = 0;
      for (let start = 0; start < chunk.length; ) {
        const end = Math.min(
          chunk.length,
          start + BLOCK_BYTES - ((sizeBytes + start) % BLOCK_BYTES),
        );
        if (chunk.compare(zeroBlock, 0, end - start, start, end) === 0) {
          writeRange(chunk, dataStart, start);
          dataStart = end;
        }
        start = end;
      }
      writeRange(chunk, dataStart, chunk.length);
      sizeBytes += chunk.length;
    },
    finish() {
      ftruncateSync(fd, sizeBytes);
      fsyncSync(fd);
      return hash.digest('hex');
    },
    close() {
      if (!isClosed) closeSync(fd);
      isClosed = true;
    },
  };
}
