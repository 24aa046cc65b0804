import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import * as z from 'zod';
import { onAbort } from '../../util/interruption.ts';
import { tryParseJson } from '../../util/read-file.ts';
import { archNames, providerNames } from '../state/provider-names.ts';
import { topologyNameSchema } from '../state/topology-schema.ts';

/**
 * Reads box files: tar archives, optionally gzipped, that contain a manifest. This avoids tar(1)
 * and sha256sum(1), which differ on macOS, where most imported boxes are used.
 */

const sha256Schema = z.string().regex(/^[0-9a-f]{64}$/);
const manifestSchema = z.object({
  /** The hash of the inputs that the box was built from. */
  hash: sha256Schema,
  /**
   * The provider that the box is for. The base box, used by the rootless provider, omits this
   * field.
   */
  for: z.enum(providerNames).default('rootless'),
  arch: z.enum(archNames),
  /** The SHA-256 of each file in the box, by file name. */
  sha256: z
    .record(z.string(), sha256Schema)
    .refine(
      (files) => Object.keys(files).length > 0,
      'the box manifest must list at least one file',
    ),
  /** The versions of the Debian packages in the box, by package name. */
  packages: z.record(z.string(), z.string()),
  /** The add-ons that are installed in the box. */
  addons: z.array(topologyNameSchema).default([]),
});
export type BoxManifest = z.infer<typeof manifestSchema>;

/** Thrown for a file that is not a valid box. The message is written to follow "FILE: ". */
export class InvalidBoxError extends Error {}

/** The size limit for a manifest. A manifest that lists all packages has 16 kB. */
const MAX_MANIFEST_BYTES = 1024 * 1024;

/**
 * Reads a Vagrant box file (a tar archive) and returns the parsed manifest.json from the archive.
 * Also verifies the archived files against the checksums in that manifest.
 * @throws InvalidBoxError if the file is not a box or is damaged. Errors from opening or reading
 * the file are passed on unchanged.
 */
export async function readBoxFile(
  file: string,
  {
    signal,
    onProgress = () => {},
  }: { signal?: AbortSignal | undefined; onProgress?: (bytes: number) => void } = {},
): Promise<BoxManifest> {
  const { checksums, manifest } = await readArchive(file, signal, onProgress);
  if (manifest === null)
    throw new InvalidBoxError('the file is not a halab box because it has no manifest.');
  const parsed = manifestSchema.safeParse(tryParseJson(manifest));
  if (!parsed.success) throw new InvalidBoxError("the box's manifest.json is invalid.");
  const damaged = Object.entries(parsed.data.sha256).find(
    ([name, sha]) => checksums.get(name) !== sha,
  );
  if (damaged !== undefined)
    throw new InvalidBoxError(
      `the box is damaged: the SHA-256 of ${damaged[0]} does not match the manifest.`,
    );
  return parsed.data;
}

interface ArchiveContent {
  /** SHA-256 checksums, by file name. */
  readonly checksums: ReadonlyMap<string, string>;
  /** The text of manifest.json, or null if the archive has none. */
  readonly manifest: string | null;
}

async function readArchive(
  file: string,
  signal: AbortSignal | undefined,
  onProgress: (bytes: number) => void,
): Promise<ArchiveContent> {
  const isCompressed = await hasGzipMagic(file);
  const raw = createReadStream(file, { highWaterMark: 1024 * 1024 });
  raw.on('data', () => onProgress(raw.bytesRead));
  raw.pause();
  const stream = isCompressed ? raw.pipe(createGunzip()) : raw;
  // pipe() does not forward errors.
  if (stream !== raw) raw.on('error', (error) => stream.destroy(error));
  const removeAbortListener = onAbort(signal, () => stream.destroy(new Error('interrupted')));
  try {
    return await readTar(stream);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code.startsWith('Z_')) throw new InvalidBoxError('the box file is damaged or truncated.');
    throw error;
  } finally {
    removeAbortListener();
    raw.destroy();
  }
}

async function hasGzipMagic(file: string): Promise<boolean> {
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(2), 0, 2, 0);
    if (bytesRead === 0) throw new InvalidBoxError('the box file is empty.');
    return buffer.equals(Buffer.from([0x1f, 0x8b]));
  } finally {
    await handle.close();
  }
}

const TAR_BLOCK_BYTES = 512;

/**
 * Reads a Vagrant box as a tar stream. Returns the text of manifest.json, and the SHA-256 checksum
 * of each other file in the archive. The parser supports only regular files with short names
 * (POSIX, "ustar Interchange Format"), because halab's boxes contain nothing else.
 */
async function readTar(stream: AsyncIterable<Buffer>): Promise<ArchiveContent> {
  const readBytes = createByteReader(stream);
  const checksums = new Map<string, string>();
  let manifest: string | null = null;
  for (;;) {
    const header = Buffer.concat(await readChunks(readBytes, TAR_BLOCK_BYTES));
    if (header.every((byte) => byte === 0)) return { checksums, manifest };
    if (!isValidHeader(header))
      throw new InvalidBoxError('the box file is damaged or not a tar archive.');
    const name = readHeaderField(header, 0, 100).replace(/^\.\//, '');
    // Reject links and devices: Vagrant unpacks everything and would also move a link's target.
    if (/^[1-6]/.test(readHeaderField(header, 156, 1)))
      throw new InvalidBoxError(
        `the archive is not a halab box because its entry "${name}" is not a regular file.`,
      );
    const size = Number.parseInt(readHeaderField(header, 124, 12), 8) || 0;
    if (name === 'manifest.json' && size <= MAX_MANIFEST_BYTES) {
      const text = Buffer.concat(await readChunks(readBytes, size));
      manifest = text.toString('utf8');
    } else {
      const hash = createHash('sha256');
      await readBytes(size, (chunk) => hash.update(chunk));
      checksums.set(name, hash.digest('hex'));
    }
    await readBytes((TAR_BLOCK_BYTES - (size % TAR_BLOCK_BYTES)) % TAR_BLOCK_BYTES, () => {});
  }
}

const readHeaderField = (header: Buffer, from: number, length: number): string =>
  header
    .subarray(from, from + length)
    .toString('latin1')
    .replace(/[\0 ].*$/s, '');

/**
 * Returns whether a tar header has a correct checksum. The checksum is the sum of the header's
 * bytes. In that sum, each byte of the checksum field itself counts as an ASCII space.
 */
function isValidHeader(header: Buffer): boolean {
  const expected = Number.parseInt(readHeaderField(header, 148, 8).trim(), 8);
  const actual = header.reduce(
    (total, byte, offset) => total + (offset >= 148 && offset < 156 ? 32 : byte),
    0,
  );
  return expected === actual;
}

/**
 * Passes the next `size` bytes of a stream to a callback, in chunks.
 * @throws InvalidBoxError if the stream ends early.
 */
type ByteReader = (size: number, onChunk: (chunk: Buffer) => void) => Promise<void>;

function createByteReader(stream: AsyncIterable<Buffer>): ByteReader {
  const chunks = stream[Symbol.asyncIterator]();
  let buffered: Buffer = Buffer.alloc(0);
  return async (size, onChunk) => {
    for (let remaining = size; remaining > 0; ) {
      if (buffered.length === 0) {
        const next = await chunks.next();
        if (next.done === true) throw new InvalidBoxError('the box file is truncated.');
        buffered = next.value;
      }
      const chunk = buffered.subarray(0, remaining);
      onChunk(chunk);
      buffered = buffered.subarray(chunk.length);
      remaining -= chunk.length;
    }
  };
}

async function readChunks(readBytes: ByteReader, size: number): Promise<Buffer[]> {
  const chunks: Buffer[] = [];
  await readBytes(size, (chunk) => chunks.push(chunk));
  return chunks;
}
