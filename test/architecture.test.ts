import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../src/util/paths.ts';

/** The rooms of src, in the order of the table in docs/architecture.md, with the rooms that each may import. */
function table(): ReadonlyMap<string, readonly string[]> {
  const text = readFileSync(join(packageRoot, 'docs', 'architecture.md'), 'utf8');
  const rows = [...text.matchAll(/^\| `src\/([\w-]+)` \|[^|]*\| ([^|]*) \|$/gm)];
  return new Map(
    rows.map(([, room = '', may = '']) => [
      room,
      [...may.matchAll(/`([\w-]+)`/g)].map(([, name = '']) => name),
    ]),
  );
}

const src = join(packageRoot, 'src');
const roomOf = (file: string): string => {
  const [first = '', ...rest] = relative(src, file).split(sep);
  return rest.length === 0 ? '' : first;
};

/** All that is imported in a file, types and what is loaded later included. */
function importsOf(file: string): string[] {
  const text = readFileSync(file, 'utf8');
  const found = text.matchAll(/(?:\bfrom|\bimport)\s*\(?\s*'(\.[^']+)'/g);
  return [...found].map(([, path = '']) => join(dirname(file), path));
}

const files = readdirSync(src, { recursive: true, encoding: 'utf8' })
  .filter((name) => /\.tsx?$/.test(name))
  .map((name) => join(src, name));

test('the table names every room, and no other', () => {
  const rooms = new Set(files.map(roomOf).filter((room) => room !== ''));
  expect([...table().keys()].toSorted()).toEqual([...rooms].toSorted());
});

test('the table has no arrow back up: each room may import only rooms below it', () => {
  const rooms = [...table().keys()];
  const upwards = [...table()].flatMap(([room, may]) =>
    may
      .filter((name) => rooms.indexOf(name) <= rooms.indexOf(room))
      .map((name) => `${room} -> ${name}`),
  );
  expect(upwards).toEqual([]);
});

test('no file imports what its room may not', () => {
  const may = table();
  const wrong = files.flatMap((file) => {
    const room = roomOf(file);
    // The entry starts the command line, and nothing else.
    const allowed = room === '' ? ['commands', 'system'] : [room, ...(may.get(room) ?? [])];
    return importsOf(file)
      .filter((target) => !allowed.includes(roomOf(target)))
      .map((target) => `${relative(src, file)} -> ${relative(src, target)}`);
  });
  expect(wrong).toEqual([]);
});

test('what is allowed is used: a room that is not imported is not in the list', () => {
  const used = new Set(
    files.flatMap((file) =>
      importsOf(file).map((target) => `${roomOf(file)} -> ${roomOf(target)}`),
    ),
  );
  const unused = [...table()].flatMap(([room, may]) =>
    may.map((name) => `${room} -> ${name}`).filter((arrow) => !used.has(arrow)),
  );
  expect(unused).toEqual([]);
});

// A lab in VirtualBox or VMware runs on a Mac, too: there is no /proc there, and there are few of Linux's programs.

/** What runs on Linux alone, or says of a computer what it has. */
const ofLinux = [
  'host/',
  'lab/box-build.ts',
  'lab/providers/rootless/',
  // Of the system's libvirt.
  'lab/providers/vagrant/second-disks.ts',
  'system/linux-processes.ts',
  // QEMU's version, for the rootless lab.
  'commands/make-ready.ts',
  // Each has another way where Linux does not tell.
  'system/command-line.ts',
  'system/pressure.ts',
  'system/process.ts',
];
/** What speaks of the lab's machines, which are all Linux. */
const ofMachines = ['checks/', 'cluster/', 'faults/', 'stacks/'];
const isIn = (rooms: readonly string[], name: string): boolean =>
  rooms.some((room) => name.startsWith(room));
const named = (file: string): string => relative(src, file).split(sep).join('/');

/** Matches of a pattern in all files but those rooms': "FILE: WHAT". */
const found = (pattern: RegExp, but: readonly string[]): string[] =>
  files
    .filter((file) => !isIn(but, named(file)))
    .flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(pattern)].map(
        ([whole, what = whole]) => `${named(file)}: ${what}`,
      ),
    );

test("nothing reads the files of Linux's kernel but what is for Linux alone", () => {
  const kernelFile = /['`](\/(?:proc|sys)\b[^'`\n]*)/g;
  expect(found(kernelFile, [...ofLinux, ...ofMachines])).toEqual([]);
  expect(found(/system\/(linux-processes)\.ts'/g, ofLinux)).toEqual([]);
  // It finds what is there to be found.
  expect(found(kernelFile, []).length).toBeGreaterThan(10);
});

test('nothing starts a program that a Mac lacks but what is for Linux alone', () => {
  const everywhere = ['openssl', 'ps', 'qemu-img', 'sh', 'ssh', 'ssh-keygen', 'tar', 'vagrant'];
  const program = /\b(?:run|runLocally|spawn|spawnSync|execa|stream)\(\s*\[?\s*'([^']+)'/g;
  const strange = found(program, ofLinux).filter(
    (line) => !everywhere.includes(line.slice(line.indexOf(': ') + 2)),
  );
  expect(strange).toEqual([]);
  expect(found(program, []).length).toBeGreaterThan(20);
});
