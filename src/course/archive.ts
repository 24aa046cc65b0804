import { realpathSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { create, Parser, type ReadEntry } from 'tar';
import { usageError } from '../util/errors.ts';
import { isCourseName } from './courses.ts';

// A course as one file: a tar, compressed by gzip, with one folder that has the course's name. Whoever made it is not
// trusted. It is taken apart in memory, and only what halab reads of a course comes out of it, by names that halab knows:
// what else is in it is never written anywhere.

/** A course that was taken out of an archive. */
export interface CourseFiles {
  readonly name: string;
  /** What each file holds, by its path in the course: "course.yaml", "virtual-ip/lesson.md". */
  readonly files: ReadonlyMap<string, Buffer>;
}

/** Ten times what the longest course has. */
const mostBytes = 32 * 1024 * 1024;
/** As many as a course may have lessons, with whatever else its author keeps beside them. */
const mostEntries = 1000;

/** The files that halab reads of a course, by their path in it. */
const isCourseFile = (path: string): boolean =>
  /^((course|words)\.yaml|[a-z][a-z0-9-]*\/lesson\.(yaml|md))$/.test(path);

/** Packs the course in a folder: the files that halab reads, and no others. */
export async function packed(folder: string): Promise<Buffer> {
  const place = realpathSync(folder);
  const name = basename(place);
  assertName(name);
  const parts = create(
    {
      cwd: dirname(place),
      gzip: true,
      portable: true,
      // Folders of lessons are looked into, also when they are links: unpacked() refuses those.
      filter: (path, found) => {
        const inside = path.slice(name.length + 1);
        return (
          inside === '' ||
          isCourseFile(inside) ||
          (!('isFile' in found && found.isFile()) && /^[a-z][a-z0-9-]*$/.test(inside))
        );
      },
    },
    [name],
  );
  return parts.concat();
}

/**
 * Takes a course out of an archive, and writes nothing.
 * @throws HalabError (exit 2) when it is none, or has anything in it that no course has.
 */
export async function unpacked(archive: Buffer): Promise<CourseFiles> {
  const entries = await entriesOf(tarIn(archive));
  if (entries.length > mostEntries)
    throw refused(
      `It has ${entries.length} files and folders; a course has at most ${mostEntries}.`,
    );
  const files = new Map<string, Buffer>();
  for (const { path, type, pieces } of entries) {
    const fault = faultOf(path, type);
    if (fault !== null) throw refused(`${JSON.stringify(path)} in it ${fault}.`);
    // "tar -czf FILE ./NAME" begins each path with "./".
    const file = path.replace(/^(\.\/+)+/, '');
    if (type === 'Directory') continue;
    if (files.has(file)) throw refused(`${JSON.stringify(path)} is in it twice.`);
    files.set(file, Buffer.concat(pieces));
  }
  const names = new Set([...files.keys()].map((file) => file.split('/')[0] ?? ''));
  const [name = ''] = names;
  if (names.size !== 1) throw refused('Expected one folder in it, with the course.');
  assertName(name);
  const inside = [...files].map(
    ([file, content]) => [file.slice(name.length + 1), content] as const,
  );
  return { name, files: new Map(inside.filter(([file]) => isCourseFile(file))) };
}

function assertName(name: string): void {
  if (isCourseName(name)) return;
  throw usageError(
    `The folder ${JSON.stringify(name)} cannot be a course's.`,
    'Call it by up to 31 small letters, digits and hyphens, with a letter first.',
  );
}

const refused = (reason: string): Error =>
  usageError(
    `That is no course that halab takes. ${reason}`,
    'Its author packs one by: halab course pack FOLDER',
  );

/** The tar in an archive. What grows beyond measure is given up on the way. */
function tarIn(archive: Buffer): Buffer {
  try {
    const tar = gunzipSync(archive, { maxOutputLength: mostBytes });
    // What begins as gzip and zstd do, the library would unpack once more, and without that limit.
    const isPressed = [0x1f, 0x28].includes(tar[0] ?? 0);
    if (tar.toString('latin1', 257, 262) === 'ustar' && !isPressed) return tar;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE')
      throw refused(`Unpacked it has more than ${mostBytes / 1024 / 1024} MiB.`);
    if (!code.startsWith('Z_')) throw error;
  }
  throw refused('It is no tar.gz, or damaged.');
}

interface Entry {
  readonly path: string;
  readonly type: ReadEntry['type'];
  readonly pieces: readonly Buffer[];
}

function entriesOf(tar: Buffer): Promise<Entry[]> {
  return new Promise((resolve, reject) => {
    const entries: Entry[] = [];
    const parser = new Parser({
      strict: true,
      onReadEntry(entry) {
        const pieces: Buffer[] = [];
        entry.on('data', (piece) => pieces.push(piece));
        entries.push({ path: entry.path, type: entry.type, pieces });
      },
    });
    parser.on('error', ({ message }: Error) => reject(refused(`It is damaged: ${message}.`)));
    parser.on('end', () => resolve(entries));
    parser.end(tar);
  });
}

const strange: Partial<Record<ReadEntry['type'], string>> = {
  Link: 'is a link',
  SymbolicLink: 'is a link',
  CharacterDevice: 'is a device',
  BlockDevice: 'is a device',
  FIFO: 'is a pipe',
};

/** What no entry of a course has, in words that go on after its path; null: nothing. */
function faultOf(path: string, type: ReadEntry['type']): string | null {
  if (path.startsWith('/') || path.split('/').includes('..')) return 'leads out of the course';
  if (/\p{Cc}/u.test(path)) return 'has a name that would steer a terminal';
  return strange[type] ?? null;
}
