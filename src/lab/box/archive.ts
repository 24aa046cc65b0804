import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { type EntryData, Header } from 'tar';
import * as z from 'zod';
import { halabCommand } from '../../util/halab-command.ts';
import { readByteRange, tryParseJson } from '../../util/read-file.ts';
import { findQcow2Problem } from '../image/qcow2.ts';
import { archNames } from '../state/arch.ts';
import { topologyNameSchema } from '../state/topology-schema.ts';
import {
  type ArchiveOptions,
  type EntrySink,
  formatEntryPath,
  InvalidArchiveError,
  readTarFile,
  TAR_BLOCK_BYTES,
  UntrustedArchiveError,
} from '../transfer/read-tar.ts';

// A box file is an uncompressed tar archive of five files. It is not trusted, and Vagrant unpacks
// it on this host, so halab accepts only what `packBox` writes.

/** The files in a box, apart from manifest.json. Vagrant would run a further Vagrantfile. */
export const boxFiles = ['metadata.json', 'box.img', 'vmlinuz', 'initrd.img'] as const;
const entryNames: readonly string[] = [...boxFiles, 'manifest.json'];

const sha256Schema = z.string().regex(/^[0-9a-f]{64}$/);
/** Allows the characters of Debian's package names and versions (Debian Policy, 5.6). */
const packageFieldSchema = z.string().regex(/^[a-zA-Z0-9.+~:-]{1,200}$/);
const manifestSchema = z.strictObject({
  /** The hash of the inputs that the box was built from. */
  hash: sha256Schema,
  arch: z.enum(archNames),
  /** The SHA-256 of each of `boxFiles`. */
  sha256: z.record(z.enum(boxFiles), sha256Schema),
  /** The versions of the Debian packages in the box, by package name. */
  packages: z.record(packageFieldSchema, packageFieldSchema),
  /** The add-ons that are installed in the box. */
  addons: z.array(topologyNameSchema),
  /** True if the build could not download Debian's security suite. */
  lacksSecurityUpdates: z.boolean().default(false),
});
export type BoxManifest = z.infer<typeof manifestSchema>;

/** Vagrant uses the provider as a path, and deletes that directory before it adds the box. */
const metadataSchema = z.strictObject({
  provider: z.literal('halab'),
  format: z.literal('qcow2'),
  virtual_size: z.int().positive(),
});

/** The size limit for a JSON file. A manifest that lists all packages has 19 kB. */
const MAX_JSON_BYTES = 1024 * 1024;

/** The position and the checksum of a file in a box. */
interface BoxEntry {
  readonly offsetBytes: number;
  readonly sizeBytes: number;
  readonly sha256: string;
}

/**
 * Verifies the structure, the checksums, the metadata and the disk header of a box file, and
 * returns its manifest.
 * @throws InvalidArchiveError if the file is not a box, or is damaged or unsafe. Errors from
 * opening or reading the file are passed on unchanged.
 */
export async function readBoxFile(
  file: string,
  options: ArchiveOptions = {},
): Promise<BoxManifest> {
  const entries = await readEntries(file, options);
  const getEntry = (name: string): BoxEntry => {
    const entry = entries.get(name);
    if (entry !== undefined) return entry;
    throw new InvalidArchiveError(`the file is not a halab box, because it lacks ${name}.`);
  };
  const readJson = <Value>(name: string, schema: z.ZodType<Value>): Value => {
    const { offsetBytes, sizeBytes } = getEntry(name);
    const text = sizeBytes > MAX_JSON_BYTES ? '' : readByteRange(file, offsetBytes, sizeBytes);
    const parsed = schema.safeParse(tryParseJson(text.toString()));
    if (!parsed.success) throw new UntrustedArchiveError(`the box's ${name} is invalid.`);
    return parsed.data;
  };
  const manifest = readJson('manifest.json', manifestSchema);
  const damaged = boxFiles.find((name) => getEntry(name).sha256 !== manifest.sha256[name]);
  if (damaged !== undefined)
    throw new UntrustedArchiveError(
      `the box is damaged: the SHA-256 of ${damaged} does not match the manifest.`,
    );
  readJson('metadata.json', metadataSchema);
  const problem = findQcow2Problem(file, getEntry('box.img').offsetBytes);
  if (problem !== null) throw new UntrustedArchiveError(`the box's disk ${problem}.`);
  return manifest;
}

/** Returns the files of a box by name. Throws unless they account for the whole archive. */
async function readEntries(file: string, options: ArchiveOptions): Promise<Map<string, BoxEntry>> {
  const entries = new Map<string, BoxEntry>();
  let endBytes = 0;
  const onEntry = (entry: EntryData): EntrySink => {
    const { path, type, size: sizeBytes } = entry;
    if (type !== 'File' || !entryNames.includes(path) || entries.has(path))
      throw new UntrustedArchiveError(
        `the box has an unexpected entry: ${formatEntryPath(entry)}.`,
      );
    if (!readByteRange(file, endBytes, TAR_BLOCK_BYTES).equals(encodeExpectedHeader(entry)))
      throw new UntrustedArchiveError(
        `the box has been repacked or compressed. halab accepts only unchanged boxes from "${halabCommand(null, 'box export')}".`,
      );
    const offsetBytes = endBytes + TAR_BLOCK_BYTES;
    endBytes = offsetBytes + Math.ceil(sizeBytes / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
    const hash = createHash('sha256');
    return {
      onData: (chunk) => hash.update(chunk),
      onEnd: () => entries.set(path, { offsetBytes, sizeBytes, sha256: hash.digest('hex') }),
    };
  };
  await readTarFile(file, { onEntry }, options);
  // Two blocks of zeros end a tar archive, but the parser stops at the first one.
  const trailer = Buffer.alloc(2 * TAR_BLOCK_BYTES);
  const extraBytes = statSync(file).size - endBytes - trailer.length;
  if (extraBytes < 0) throw new InvalidArchiveError('the box file is truncated.');
  if (extraBytes > 0 || !readByteRange(file, endBytes, trailer.length).equals(trailer))
    throw new UntrustedArchiveError('the box file has data after its end.');
  return entries;
}

/**
 * Returns the header that `packBox` writes for an entry. Vagrant's bsdtar could read any other
 * header differently from halab, and so unpack a file that halab has not seen.
 */
function encodeExpectedHeader({ path, size, mtime, mode = 0 }: EntryData): Buffer {
  const block = Buffer.alloc(TAR_BLOCK_BYTES);
  const header = { path, size, mode: (mode & 0o755) | 0o600, ...(mtime && { mtime }) };
  new Header({ ...header, type: 'File' }).encode(block);
  return block;
}
