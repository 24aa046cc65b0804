import { createReadStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { Parser, type ReadEntry } from 'tar';
import { stripControlChars } from '../../util/sanitize.ts';

/** Thrown for an invalid box or image file. The message is written to follow "FILE: ". */
export class InvalidArchiveError extends Error {}

/** Thrown for a wrong checksum, or for content that an incomplete copy cannot explain. */
export class UntrustedArchiveError extends InvalidArchiveError {}

export const CHUNK_BYTES = 1024 * 1024;
export const TAR_BLOCK_BYTES = 512;
const GZIP_MAGIC = Buffer.from([0x1f, 0x8b]);

export interface ArchiveOptions {
  readonly signal?: AbortSignal | undefined;
  /** Receives the completed share of the work, from 0 to 1. */
  readonly onProgress?: (fraction: number) => void;
}

interface TarHandlers {
  /** Must consume the entry's data synchronously, or throw. */
  readonly onEntry: (entry: ReadEntry) => void;
  /** Receives the number of uncompressed bytes so far, before they are parsed. */
  readonly onBytes?: (bytes: number) => void;
  /** Runs at the end-of-archive marker, which a truncated archive lacks. */
  readonly onEnd?: () => void;
}

/** Quotes the path of an untrusted entry for an error message. */
export const formatEntryPath = ({ path }: Pick<ReadEntry, 'path'>): string =>
  JSON.stringify(stripControlChars(path).slice(0, 80));

/**
 * Reads an untrusted tar archive, which may be gzipped, without unpacking it.
 * @throws InvalidArchiveError if the archive is damaged. Errors from the handlers and from reading
 * the file are passed on unchanged.
 */
export async function readTarFile(
  file: string,
  { onEntry, onBytes, onEnd }: TarHandlers,
  { signal, onProgress }: ArchiveOptions,
): Promise<void> {
  const { size } = statSync(file);
  if (size < GZIP_MAGIC.length) throw new InvalidArchiveError('the file is empty or truncated.');
  const isGzipped = GZIP_MAGIC.equals(await buffer(createReadStream(file, { end: 1 })));
  const raw = createReadStream(file, { highWaterMark: CHUNK_BYTES, signal });
  // pipeline() destroys the last stream with any error, so the loop below throws that error.
  const chunks = isGzipped
    ? pipeline(raw, createGunzip({ chunkSize: CHUNK_BYTES }), () => {})
    : raw;
  let hasEnded = false;
  const parser = createStrictParser()
    .on('entry', onEntry)
    .on('eof', () => {
      hasEnded = true;
      onEnd?.();
    });
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      // The parser would decompress such data itself, unseen by `onBytes`.
      if (bytes === 0 && chunk[0] === GZIP_MAGIC[0])
        throw new InvalidArchiveError('the file is not a tar archive, or is compressed twice.');
      bytes += chunk.length;
      onBytes?.(bytes);
      // The parser holds all data after the end of the archive in memory.
      if (!hasEnded) parser.write(chunk);
      onProgress?.(raw.bytesRead / size);
      signal?.throwIfAborted();
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.toString().startsWith('Z_'))
      throw new InvalidArchiveError('the file is damaged or truncated.');
    throw error;
  }
}

/** Creates a parser that rejects what the tar program of Vagrant could interpret differently. */
const createStrictParser = (): Parser =>
  new Parser({ strict: true, zstd: false })
    .on('error', ({ message }: Error) => {
      throw new InvalidArchiveError(
        `the file is damaged or not a tar archive (${stripControlChars(message)}).`,
      );
    })
    .on('ignoredEntry', (entry: ReadEntry) => {
      throw new UntrustedArchiveError(`the entry ${formatEntryPath(entry)} is not a regular file.`);
    })
    .on('meta', (records: string) => {
      if (records.includes('size='))
        throw new UntrustedArchiveError(
          'a pax header in the archive overrides the size of an entry.',
        );
    });
