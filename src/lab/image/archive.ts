import { createHash } from 'node:crypto';
import {
  closeSync,
  createReadStream,
  createWriteStream,
  fsyncSync,
  openSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type EntryData, Header } from 'tar';
import * as z from 'zod';
import { assertFreeSpace } from '../../util/free-space.ts';
import { tryParseJson } from '../../util/read-file.ts';
import { getFormatVersion } from '../../util/state-file.ts';
import {
  type ArchiveOptions,
  CHUNK_BYTES,
  type EntrySink,
  formatEntryPath,
  InvalidArchiveError,
  readTarFile,
  TAR_BLOCK_BYTES,
  UntrustedArchiveError,
} from '../transfer/read-tar.ts';
import {
  IMAGE_FORMAT,
  type ImageFile,
  type ImageManifest,
  listImageFiles,
  listQcow2Files,
  manifestSchema,
} from './manifest.ts';
import { findQcow2Problem, readVirtualSizeBytes } from './qcow2.ts';
import { createDamagedImageError, type Image } from './store.ts';

// An image file is a tar.gz. Its first entry lists the manifests of one or more images. The files
// of these images follow, each once and named by its SHA-256. An image file is not trusted: halab
// unpacks only entries that a manifest lists, and verifies each of them.

const INDEX_FILE = 'images.json';
const MAX_INDEX_BYTES = 4 * 1024 * 1024;
/** QEMU's device state takes about 1 MB. halab reads it into memory. */
const MAX_DEVICE_STATE_BYTES = 64 * 1024 * 1024;
/** The time that storing takes grows with the square of the number of images. */
const MAX_IMAGES = 1000;

const indexSchema = z.object({
  format: z.literal(IMAGE_FORMAT),
  images: z.array(manifestSchema).min(1).max(MAX_IMAGES),
});

const sumBytes = (files: Iterable<ImageFile>): number =>
  [...files].reduce((sum, { bytes }) => sum + bytes, 0);

/**
 * Writes images to an image file.
 * @throws HalabError if a file of an image does not match its checksum.
 */
export async function writeImageFile(
  images: readonly Image[],
  file: string,
  { signal, onProgress = () => {} }: ArchiveOptions = {},
): Promise<void> {
  const entries = new Map(
    images.flatMap((image) =>
      listImageFiles(image.manifest).map((entry) => [entry.sha256, { ...entry, image }] as const),
    ),
  );
  const totalBytes = sumBytes(entries.values());
  async function* generateTar(): AsyncGenerator<Buffer> {
    const manifests = images.map(({ manifest }) => manifest);
    const index = Buffer.from(JSON.stringify({ format: IMAGE_FORMAT, images: manifests }));
    yield* [encodeHeader(INDEX_FILE, index.length), index, createPadding(index.length)];
    let doneBytes = 0;
    for (const { sha256, bytes, image } of entries.values()) {
      yield encodeHeader(sha256, bytes);
      const path = join(image.dir, sha256);
      const hash = createHash('sha256');
      for await (const chunk of createReadStream(path, { highWaterMark: CHUNK_BYTES })) {
        hash.update(chunk);
        doneBytes += chunk.length;
        onProgress(doneBytes / totalBytes);
        yield chunk;
      }
      if (hash.digest('hex') !== sha256)
        throw createDamagedImageError(image.id, `${path} does not match its checksum.`);
      yield createPadding(bytes);
    }
    yield Buffer.alloc(2 * TAR_BLOCK_BYTES);
  }
  await pipeline(
    Readable.from(generateTar(), { objectMode: false }),
    // Higher levels take several times as long and save little.
    createGzip({ level: 1, chunkSize: CHUNK_BYTES }),
    createWriteStream(file, { flush: true }),
    { signal },
  );
}

function encodeHeader(path: string, size: number): Buffer {
  const block = Buffer.alloc(TAR_BLOCK_BYTES);
  new Header({ path, size, type: 'File', mode: 0o600, mtime: new Date(0) }).encode(block);
  return block;
}

const createPadding = (bytes: number): Buffer =>
  Buffer.alloc((TAR_BLOCK_BYTES - (bytes % TAR_BLOCK_BYTES)) % TAR_BLOCK_BYTES);

/**
 * Unpacks and verifies an image file.
 * @param dir An empty directory. It receives the images' files, each named by its SHA-256.
 * @returns The manifests of the images in the file.
 * @throws InvalidArchiveError if the file is damaged, truncated or unsafe.
 * @throws HalabError if the disk has too little space.
 */
export async function unpackImageFile(
  file: string,
  dir: string,
  options: ArchiveOptions = {},
): Promise<ImageManifest[]> {
  const unpacker = new Unpacker(dir);
  try {
    await readTarFile(file, unpacker, options);
    const manifests = unpacker.finish();
    for (const manifest of manifests) assertFilesSafe(manifest, dir);
    return manifests;
  } finally {
    unpacker.close();
  }
}

/** Receives the entries of an image file, and writes the files that its index lists. */
class Unpacker {
  private readonly dir: string;
  private manifests: ImageManifest[] | null = null;
  /** The files that the index lists and that have not been unpacked yet, by SHA-256. */
  private readonly missing = new Map<string, ImageFile>();
  /** The descriptor of the file that is being unpacked. */
  private fd: number | null = null;
  /** The size that the tar archive has according to the index, with room for headers. */
  private maxBytes = MAX_INDEX_BYTES + 2 * CHUNK_BYTES;

  constructor(dir: string) {
    this.dir = dir;
  }

  readonly onEntry = (entry: EntryData): EntrySink => this.readEntry(entry);
  readonly onEnd = (): void => void this.finish();
  readonly onBytes = (bytes: number): void => {
    if (bytes > this.maxBytes)
      throw new UntrustedArchiveError('the archive is larger than its index says.');
  };

  /** Returns the manifests. Throws unless all their files have been unpacked. */
  finish(): ImageManifest[] {
    if (this.manifests === null) throw createNoIndexError();
    if (this.missing.size > 0)
      throw new InvalidArchiveError(
        `the archive is incomplete: it lacks ${this.missing.size} of its files.`,
      );
    return this.manifests;
  }

  close(): void {
    if (this.fd !== null) closeSync(this.fd);
    this.fd = null;
  }

  private readEntry(entry: EntryData): EntrySink {
    if (this.manifests === null) {
      if (entry.path !== INDEX_FILE || entry.type !== 'File' || entry.size > MAX_INDEX_BYTES)
        throw createNoIndexError();
      const chunks: Uint8Array[] = [];
      const onEnd = (): void => this.readIndex(Buffer.concat(chunks).toString());
      return { onData: (chunk) => chunks.push(chunk), onEnd };
    }
    const file = this.missing.get(entry.path);
    if (file === undefined || entry.type !== 'File' || entry.size !== file.bytes)
      throw new UntrustedArchiveError(
        `the archive has an entry that its index does not list: ${formatEntryPath(entry)}.`,
      );
    const fd = openSync(join(this.dir, file.sha256), 'wx', 0o600);
    this.fd = fd;
    const hash = createHash('sha256');
    const onEnd = (): void => {
      if (hash.digest('hex') !== file.sha256)
        throw new UntrustedArchiveError(
          'the archive is damaged: a file does not match its checksum.',
        );
      fsyncSync(fd);
      this.close();
      this.missing.delete(file.sha256);
    };
    const onData = (chunk: Uint8Array): void => {
      hash.update(chunk);
      writeFileSync(fd, chunk);
    };
    return { onData, onEnd };
  }

  private readIndex(text: string): void {
    const json = tryParseJson(text);
    const format = getFormatVersion(json);
    if (format > 0 && format !== IMAGE_FORMAT)
      throw new InvalidArchiveError(
        `the images have format version ${format}, but this halab version uses ${IMAGE_FORMAT}.`,
      );
    const index = indexSchema.safeParse(json);
    if (!index.success) throw new UntrustedArchiveError(`${INDEX_FILE} in the archive is invalid.`);
    this.manifests = index.data.images;
    for (const file of this.manifests.flatMap(listImageFiles)) this.missing.set(file.sha256, file);
    const totalBytes = sumBytes(this.missing.values());
    assertFreeSpace(this.dir, totalBytes, 'import the lab images');
    this.maxBytes =
      text.length + totalBytes + this.missing.size * 4 * TAR_BLOCK_BYTES + CHUNK_BYTES;
  }
}

const createNoIndexError = (): InvalidArchiveError =>
  new InvalidArchiveError(
    `the file is not a halab image file, because it does not start with ${INDEX_FILE}.`,
  );

/** Checks that QEMU can open the unpacked files of an image without opening any other file. */
function assertFilesSafe(manifest: ImageManifest, dir: string): void {
  const getSize = ({ sha256 }: ImageFile): number => statSync(join(dir, sha256)).size;
  if (listImageFiles(manifest).some((file) => getSize(file) !== file.bytes))
    throw new UntrustedArchiveError('the manifests give different sizes for the same file.');
  for (const { sha256 } of listQcow2Files(manifest)) {
    const problem = findQcow2Problem(join(dir, sha256));
    if (problem !== null) throw new UntrustedArchiveError(`a disk in the archive ${problem}.`);
  }
  for (const { name, memoryMiB, memory } of manifest.machines) {
    if (memory === null) continue;
    const ramBytes = readVirtualSizeBytes(join(dir, memory.ram.sha256));
    const hasRamSize = ramBytes === BigInt(memoryMiB) << 20n;
    if (!hasRamSize || getSize(memory.devices) > MAX_DEVICE_STATE_BYTES)
      throw new UntrustedArchiveError(`the saved memory of ${name} has the wrong size.`);
  }
}
