import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import * as z from 'zod';
import { onAbort } from '../util/interruption.ts';
import { jsonIn } from '../util/read-file.ts';
import { archNames, providerNames } from './providers/names.ts';

/**
 * A box as a file: a tar, compressed by gzip or not, with its manifest in it. Read here and not by tar(1) and
 * sha256sum(1): what a Mac has of them differs, and a box is mostly given to those.
 */

const sum = z.string().regex(/^[0-9a-f]{64}$/);
const manifestSchema = z.object({
  /** Hash of the inputs that it was made from. */
  hash: sum,
  /** The kind of machines that it is for; boxes for the rootless lab do not say it. */
  for: z.enum(providerNames).default('rootless'),
  arch: z.enum(archNames).default('amd64'),
  /** Files in the box, with their SHA-256. */
  sha256: z
    .record(z.string(), sum)
    .refine((files) => Object.keys(files).length > 0, 'it names no file'),
  /** Debian's packages in it, with their versions. */
  packages: z.record(z.string(), z.string()).default({}),
});
export type BoxManifest = z.infer<typeof manifestSchema>;

/** What is wrong with a file that was to be a box, in words that go on after its name and a colon. */
export class NoBox extends Error {}

/** The largest manifest that is read; with all packages one has 16 kB. */
const mostOfManifest = 1024 * 1024;

/**
 * Reads a box from its beginning to its end, and compares the files that its manifest names with it.
 * @throws NoBox when it is none, or damaged; the errors of open(2) and read(2).
 */
export async function readBoxFile(
  file: string,
  {
    signal,
    say = () => {},
  }: { signal?: AbortSignal | undefined; say?: (bytes: number) => void } = {},
): Promise<BoxManifest> {
  const { sums, manifest } = await contentOf(file, signal, say);
  if (manifest === null) throw new NoBox('it is no box of halab: there is no manifest in it.');
  const told = manifestSchema.safeParse(jsonIn(manifest));
  if (!told.success) throw new NoBox('its manifest cannot be read.');
  const damaged = Object.entries(told.data.sha256).find(([name, sha]) => sums.get(name) !== sha);
  if (damaged !== undefined)
    throw new NoBox(
      `it is damaged: the SHA-256 of ${damaged[0]} in it is not the one in its manifest.`,
    );
  return told.data;
}

interface Content {
  /** SHA-256 by the file's name. */
  readonly sums: ReadonlyMap<string, string>;
  /** The manifest's text; null where there is none. */
  readonly manifest: string | null;
}

async function contentOf(
  file: string,
  signal: AbortSignal | undefined,
  say: (bytes: number) => void,
): Promise<Content> {
  const isPressed = await beginsLikeGzip(file);
  const raw = createReadStream(file, { highWaterMark: 1024 * 1024 });
  raw.on('data', () => say(raw.bytesRead));
  raw.pause();
  const stream = isPressed ? raw.pipe(createGunzip()) : raw;
  // pipe() hands on no errors.
  if (stream !== raw) raw.on('error', (error) => stream.destroy(error));
  const forget = onAbort(signal, () => stream.destroy(new Error('interrupted')));
  try {
    return await readTar(stream);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code.startsWith('Z_')) throw new NoBox('it is damaged, or breaks off.');
    throw error;
  } finally {
    forget();
    raw.destroy();
  }
}

async function beginsLikeGzip(file: string): Promise<boolean> {
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(2), 0, 2, 0);
    if (bytesRead === 0) throw new NoBox('it is empty.');
    return buffer.equals(Buffer.from([0x1f, 0x8b]));
  } finally {
    await handle.close();
  }
}

const block = 512;

/** The files of a tar, as far as a box has them: ordinary ones with short names (POSIX, "ustar Interchange Format"). */
async function readTar(stream: AsyncIterable<Buffer>): Promise<Content> {
  const take = taker(stream);
  const sums = new Map<string, string>();
  let manifest: string | null = null;
  for (;;) {
    const header = Buffer.concat(await collected(take, block));
    if (header.every((byte) => byte === 0)) return { sums, manifest };
    if (!isHeader(header)) throw new NoBox('it is no box, or damaged.');
    const name = textAt(header, 0, 100).replace(/^\.\//, '');
    // Vagrant unpacks it all, and moves what it finds behind a link too.
    if (/^[1-6]/.test(textAt(header, 156, 1)))
      throw new NoBox(`it is no box of halab: "${name}" in it is no ordinary file.`);
    const size = Number.parseInt(textAt(header, 124, 12), 8) || 0;
    if (name === 'manifest.json' && size <= mostOfManifest) {
      const text = Buffer.concat(await collected(take, size));
      manifest = text.toString('utf8');
    } else {
      const hash = createHash('sha256');
      await take(size, (piece) => hash.update(piece));
      sums.set(name, hash.digest('hex'));
    }
    await take((block - (size % block)) % block, () => {});
  }
}

const textAt = (header: Buffer, from: number, length: number): string =>
  header
    .subarray(from, from + length)
    .toString('latin1')
    .replace(/[\0 ].*$/s, '');

/** Whether the sum of a header's bytes is the one that stands in it, where blanks are counted in its place. */
function isHeader(header: Buffer): boolean {
  const told = Number.parseInt(textAt(header, 148, 8).trim(), 8);
  const found = header.reduce((total, byte, at) => total + (at >= 148 && at < 156 ? 32 : byte), 0);
  return told === found;
}

/** Hands on that many bytes of a stream, in pieces. @throws NoBox when it ends before. */
type Take = (size: number, use: (piece: Buffer) => void) => Promise<void>;

function taker(stream: AsyncIterable<Buffer>): Take {
  const pieces = stream[Symbol.asyncIterator]();
  let rest: Buffer = Buffer.alloc(0);
  return async (size, use) => {
    for (let left = size; left > 0; ) {
      if (rest.length === 0) {
        const next = await pieces.next();
        if (next.done === true) throw new NoBox('it breaks off before its end.');
        rest = next.value;
      }
      const piece = rest.subarray(0, left);
      use(piece);
      rest = rest.subarray(piece.length);
      left -= piece.length;
    }
  };
}

async function collected(take: Take, size: number): Promise<Buffer[]> {
  const pieces: Buffer[] = [];
  await take(size, (piece) => pieces.push(piece));
  return pieces;
}
