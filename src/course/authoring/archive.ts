import { realpathSync, type Stats } from 'node:fs';
import { basename, dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { create, type ReadEntry, type TarError, TarReaderSync } from 'tar';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { isCourseName } from '../model/courses.ts';
import {
  CHECKS_DIR,
  EXAMS_DIR,
  FILES_DIR,
  INCIDENTS_DIR,
  isIncludedFileName,
  isSeededFileName,
} from '../model/file-names.ts';

// A course archive is a tar.gz with one directory that is named after the course. Archives are
// untrusted, so they are unpacked in memory and only files with known names are returned. Nothing
// else in an archive is ever written to disk.

/** The contents of a course archive. */
export interface CourseFiles {
  readonly name: string;
  /** File contents by path within the course, such as "course.yaml" or "virtual-ip/lesson.md". */
  readonly files: ReadonlyMap<string, Buffer>;
}

/** Receives the path, within the course, of a file or directory that halab leaves out. */
export type OnUnused = (path: string) => void;

/** The limit on the unpacked size: ten times the size of the largest course. */
const MAX_UNPACKED_BYTES = 32 * 1024 * 1024;
/** Allows for the maximum number of lessons and incidents, plus other files of the author. */
const MAX_ENTRIES = 1000;

/**
 * Returns true if halab uses the given file of a course, such as "course.yaml" or a lesson's
 * "lesson.md". The path is relative to the course directory.
 */
const isCourseFile = (path: string): boolean =>
  /^((course|glossary)\.yaml|[a-z][a-z0-9-]*\/lesson\.(yaml|md))$/.test(path) ||
  [FILES_DIR, CHECKS_DIR].some(
    (dir) => dirname(path) === dir && isIncludedFileName(path.slice(dir.length + 1)),
  ) ||
  [INCIDENTS_DIR, EXAMS_DIR].some(
    (dir) => dirname(path) === dir && isSeededFileName(path.slice(dir.length + 1)),
  );

/**
 * Packs a course directory into a tar.gz that contains only the files that halab reads. Call this
 * before loading an untrusted directory, because the loader follows links and quotes what it reads.
 * @throws HalabError (exit 2) if such a file is a symbolic link or is too large.
 */
export async function packCourse(dir: string, onUnused?: OnUnused): Promise<Buffer> {
  const realDir = realpathSync(dir);
  const name = basename(realDir);
  assertCourseName(name);
  const filter = (path: string, entry: unknown): boolean => {
    const stats = entry as Stats;
    const relativePath = path.slice(name.length + 1);
    const isDirectoryName = !stats.isFile() && /^([a-z][a-z0-9-]*)?$/.test(relativePath);
    if (!isDirectoryName && !isCourseFile(relativePath)) {
      onUnused?.(relativePath);
      return false;
    }
    const createError = (problem: string): Error =>
      usageError(`${JSON.stringify(path)} ${problem}.`, `Replace that file in ${dir}.`);
    if (stats.isSymbolicLink())
      throw createError('is a link, but a course may contain only files and directories');
    if (stats.size > MAX_UNPACKED_BYTES) throw createError('is too large for a course');
    // The loader explains a pipe or a device better than the error of `strict` does.
    return stats.isFile() || stats.isDirectory();
  };
  const options = { cwd: dirname(realDir), gzip: true, portable: true, strict: true, filter };
  return buffer(create(options, [name]));
}

/**
 * Unpacks a course archive in memory, without writing to disk.
 * @throws HalabError (exit 2) if the archive is damaged, too large, or has an unsafe entry.
 */
export function unpackCourse(archive: Buffer, onUnused?: OnUnused): CourseFiles {
  const entries = parseTar(decompress(archive));
  if (entries.length > MAX_ENTRIES)
    throw createSizeError(
      `The archive has ${entries.length} files and directories; the limit is ${MAX_ENTRIES}.`,
    );
  const files = new Map<string, Buffer>();
  for (const { path, type, content } of entries) {
    const reason = explainUnsafeEntry(path, type);
    if (reason !== null) throw createArchiveError(reason);
    // `tar -czf FILE ./NAME` prefixes each path with "./".
    const file = path.replace(/^(\.\/+)+/, '');
    if (type === 'Directory') continue;
    if (files.has(file))
      throw createArchiveError(`The archive entry ${JSON.stringify(path)} occurs twice.`);
    files.set(file, content);
  }
  const names = new Set([...files.keys()].map((file) => file.split('/')[0] ?? ''));
  const [name = ''] = names;
  if (names.size !== 1)
    throw createArchiveError('The archive must contain exactly one top-level directory.');
  assertCourseName(name);
  const relativeFiles = [...files].map(
    ([file, content]) => [file.slice(name.length + 1), content] as const,
  );
  for (const [file] of relativeFiles) if (!isCourseFile(file)) onUnused?.(file);
  return { name, files: new Map(relativeFiles.filter(([file]) => isCourseFile(file))) };
}

/** @throws HalabError (exit 2) if the name of a directory is not a valid course name. */
export function assertCourseName(name: string): void {
  if (isCourseName(name)) return;
  throw usageError(
    `The directory name ${JSON.stringify(name)} is not a valid course name.`,
    'Use up to 31 lowercase letters, digits and hyphens, starting with a letter.',
  );
}

const createArchiveError = (reason: string): Error =>
  usageError(
    `This is not a valid course archive. ${reason}`,
    `Ask the course author to create the archive with: ${halabCommand(null, 'course pack DIR')}`,
  );

/** Returns the error for an archive that exceeds a limit, which `reason` names in a sentence. */
export const createSizeError = (reason: string): Error =>
  usageError(
    `The course is too large. ${reason}`,
    'The course author must make the course smaller, by removing or shrinking files.',
  );

/** Decompresses a tar.gz, and aborts as soon as the output exceeds the size limit. */
function decompress(archive: Buffer): Buffer {
  try {
    const tar = gunzipSync(archive, { maxOutputLength: MAX_UNPACKED_BYTES });
    if (tar.toString('latin1', 257, 262) === 'ustar') return tar;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE')
      throw createSizeError(
        `The archive is larger than ${MAX_UNPACKED_BYTES / 1024 / 1024} MiB when unpacked, which is the limit for a course.`,
      );
    if (!code.startsWith('Z_')) throw error;
  }
  throw createArchiveError('The file is damaged or not a tar.gz archive.');
}

function parseTar(tar: Buffer): { path: string; type: ReadEntry['type']; content: Buffer }[] {
  try {
    // Unlike `entriesSync`, this reader has no codecs, so it cannot decompress the data again.
    return Array.from(new TarReaderSync(tar, { strict: true }), ({ path, type, body }) => ({
      path,
      type,
      content: Buffer.concat([...body]),
    }));
  } catch (error) {
    const { tarCode, message } = error as TarError;
    throw tarCode === undefined ? error : createArchiveError(`The archive is damaged: ${message}.`);
  }
}

const forbiddenTypes: Partial<Record<ReadEntry['type'], string>> = {
  Link: 'a link',
  SymbolicLink: 'a link',
  CharacterDevice: 'a device',
  BlockDevice: 'a device',
  FIFO: 'a named pipe',
  SparseFile: 'a sparse file',
};

/**
 * Returns a sentence that explains why a tar entry is unsafe to unpack, for example because the
 * entry is a link. Returns null if the entry is safe.
 */
function explainUnsafeEntry(path: string, type: ReadEntry['type']): string | null {
  const quotedPath = JSON.stringify(path);
  if (path.startsWith('/') || path.split('/').includes('..'))
    return `The archive entry ${quotedPath} points outside the course directory.`;
  if (/\p{Cc}/u.test(path))
    return `The archive entry ${quotedPath} has control characters in its name.`;
  const forbiddenType = forbiddenTypes[type];
  if (forbiddenType === undefined) return null;
  return `The archive entry ${quotedPath} is ${forbiddenType}, but a course may contain only files and directories.`;
}
