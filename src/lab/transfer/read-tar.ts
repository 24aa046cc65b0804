import { createReadStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { type EntryData, type ParseEvent, Parser, type TarError } from 'tar';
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

/** Receives the content of one entry. `onEnd` does not run if the entry is truncated. */
export interface EntrySink {
  readonly onData: (chunk: Uint8Array) => void;
  readonly onEnd?: () => void;
}

interface TarHandlers {
  readonly onEntry: (entry: EntryData) => EntrySink;
  /** Receives the number of uncompressed bytes so far, before they are parsed. */
  readonly onBytes?: (bytes: number) => void;
  /** Runs at the end-of-archive marker, which a truncated archive lacks. */
  readonly onEnd?: () => void;
}

/** Quotes the path of an untrusted entry for an error message. */
export const formatEntryPath = ({ path }: Pick<EntryData, 'path'>): string =>
  JSON.stringify(stripControlChars(path).slice(0, 80));

/**
 * Reads an untrusted tar archive, which may be gzipped, without unpacking it. The caller must
 * detect a truncated tar archive, because only the caller knows which entries to expect.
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
  // `entries()` would decompress the data again, unseen by `onBytes`, and skip unknown entry types.
  const parser = new Parser({ strict: true });
  let sink: EntrySink | undefined;
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      onBytes?.(bytes);
      parser.push(chunk);
      for (let event = parseNextEvent(parser); event; event = parseNextEvent(parser)) {
        if (event.type === 'entry') sink = onEntry(checkEntry(event.entry));
        else if (event.type === 'body') sink?.onData(event.data);
        else if (event.type === 'entryEnd') sink?.onEnd?.();
        else onEnd?.();
      }
      onProgress?.(raw.bytesRead / size);
      signal?.throwIfAborted();
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.toString().startsWith('Z_'))
      throw new InvalidArchiveError('the file is damaged or truncated.');
    throw error;
  }
}

function parseNextEvent(parser: Parser): ParseEvent | undefined {
  try {
    return parser.next();
  } catch (error) {
    const { message, recoverable } = error as TarError;
    const detail = stripControlChars(message);
    // After a valid first block, only a header that tar programs read differently is fatal.
    if (recoverable === false && parser.offset > TAR_BLOCK_BYTES)
      throw new UntrustedArchiveError(`the archive has an ambiguous header (${detail}).`);
    throw new InvalidArchiveError(`the file is damaged or not a tar archive (${detail}).`);
  }
}

/** Returns the entry, unless the tar program of Vagrant could interpret it differently. */
function checkEntry(entry: EntryData): EntryData {
  if (entry.ignore || entry.type === 'SparseFile')
    throw new UntrustedArchiveError(`the entry ${formatEntryPath(entry)} is not a regular file.`);
  if (entry.extended?.size !== undefined)
    throw new UntrustedArchiveError('a pax header in the archive overrides the size of an entry.');
  return entry;
}
