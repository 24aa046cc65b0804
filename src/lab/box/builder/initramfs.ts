import { constants } from 'node:fs';
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { entriesSync } from 'tar';
import xz from 'xz-decompress';

// Converts Debian packages into an initramfs. Nothing is unpacked on the host, so file ownership
// and case-insensitive file systems do not matter.

export interface GuestFile {
  /** The path without a leading slash. */
  readonly path: string;
  /** The type and permissions, as in inode(7). */
  readonly mode: number;
  /** The data of a file, or the target of a symbolic link. */
  readonly content: Buffer;
}

export const decompressXz = (data: Buffer): Promise<Buffer> =>
  buffer(new xz.XzReadableStream(new Blob([new Uint8Array(data)]).stream()));

/** Returns the tar archive with a package's files. A package is an ar archive (deb(5)). */
async function readDataTar(deb: Buffer): Promise<Buffer> {
  for (let offset = '!<arch>\n'.length; offset < deb.length;) {
    const header = deb.toString('latin1', offset, offset + 60);
    const size = Number(header.slice(48, 58));
    const member = deb.subarray(offset + 60, offset + 60 + size);
    if (header.startsWith('data.tar'))
      return header.startsWith('data.tar.xz') ? decompressXz(member) : member;
    offset += 60 + size + (size % 2);
  }
  throw new Error('A Debian package has no data.tar.');
}

/** Lists the files of a verified package. Hard links become symbolic links. */
export async function readPackageFiles(deb: Buffer): Promise<GuestFile[]> {
  const { S_IFDIR, S_IFLNK, S_IFREG } = constants;
  return Array.from(entriesSync(await readDataTar(deb), { strict: true }), (entry) => {
    const { type, linkpath = '', mode = 0 } = entry;
    const typeBits = type === 'Directory' ? S_IFDIR : linkpath === '' ? S_IFREG : S_IFLNK;
    const target = Buffer.from(type === 'Link' ? posix.resolve('/', linkpath) : linkpath);
    const path = posix.resolve('/', entry.path).slice(1) || '.';
    return { path, mode: typeBits | mode, content: Buffer.concat([target, ...entry.body]) };
  });
}

/**
 * Encodes files in the "newc" format of cpio. The kernel accepts concatenated archives and needs no
 * trailer (Linux documentation, "initramfs buffer format").
 */
export function encodeCpio(files: readonly GuestFile[]): Buffer {
  const pad = (data: Buffer): Buffer[] => [data, Buffer.alloc(-data.length & 3)];
  return Buffer.concat(
    files.flatMap(({ path, mode, content }) => {
      const fields = [
        0,
        mode,
        0,
        0,
        1,
        0,
        content.length,
        0,
        0,
        0,
        0,
        Buffer.byteLength(path) + 1,
        0,
      ];
      const header = fields.map((value) => value.toString(16).padStart(8, '0')).join('');
      return [...pad(Buffer.from(`070701${header}${path}\0`)), ...pad(content)];
    }),
  );
}
