import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../src/util/paths.ts';

/** The directories of src, from top to bottom. A file may import from its own layer and below. */
const LAYERS = [
  'cli',
  'classroom',
  'web',
  'app',
  'course',
  'trial',
  'checks',
  'cluster',
  'lab',
  'util',
];

const srcDir = join(packageRoot, 'src');

/** The text of every TypeScript file, by its path relative to src. */
const sources = new Map(
  readdirSync(srcDir, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => [file.split(sep).join('/'), readFileSync(join(srcDir, file), 'utf8')]),
);

/** Returns the index in LAYERS. main.ts, which is above all layers, gets -1. */
const getLayerIndex = (file: string): number => LAYERS.indexOf(file.split('/')[0] ?? '');

/** Lists the files that a file imports, including type and lazy imports. */
const listImports = (file: string, text: string): string[] =>
  [...text.matchAll(/(?:\bfrom|\bimport)\s*\(?\s*'(\.[^']+)'/g)].map(([, path = '']) =>
    posix.join(posix.dirname(file), path),
  );

/**
 * Lists the imports that form a cycle among the entries (files and subfolders) of any folder.
 * @returns Lines such as "app/a -> app/b: app/a/x.ts imports app/b/y.ts".
 */
function findCyclicImports(files: ReadonlyMap<string, string>): string[] {
  const edges = [...files].flatMap(([file, text]) =>
    listImports(file, text).map((target) => {
      // An import connects two entries of the deepest folder that contains both files.
      const depth = file.split('/').findIndex((part, index) => part !== target.split('/')[index]);
      const getEntry = (path: string) => path.split('/', depth + 1).join('/');
      return { file, target, from: getEntry(file), to: getEntry(target) };
    }),
  );
  const successors = new Map<string, Set<string>>();
  for (const { from, to } of edges) successors.set(from, new Set(successors.get(from)).add(to));
  const canReach = (start: string, goal: string): boolean => {
    const reached = new Set([start]);
    for (const entry of reached) for (const next of successors.get(entry) ?? []) reached.add(next);
    return reached.has(goal);
  };
  return edges
    .filter(({ from, to }) => canReach(to, from))
    .map(({ file, target, from, to }) => `${from} -> ${to}: ${file} imports ${target}`)
    .toSorted();
}

/** Lists the imports of a file that point to a higher layer. */
function findUpwardImports(file: string, text: string): string[] {
  return listImports(file, text)
    .filter((target) => !target.endsWith('.json') && getLayerIndex(target) < getLayerIndex(file))
    .map((target) => `${file} -> ${target}`);
}

/** Lists the matches of a pattern as "FILE: MATCH", skipping paths with one of the prefixes. */
const findMatches = (pattern: RegExp, exceptPrefixes: readonly string[]): string[] =>
  [...sources]
    .filter(([file]) => !exceptPrefixes.some((prefix) => file.startsWith(prefix)))
    .flatMap(([file, text]) =>
      [...text.matchAll(pattern)].map(([match, group = match]) => `${file}: ${group}`),
    );

describe('layers', () => {
  it('keeps every file except main.ts in a layer', () => {
    const topLevel = new Set([...sources.keys()].map((file) => file.split('/')[0]));
    expect([...topLevel].toSorted()).toEqual([...LAYERS, 'main.ts'].toSorted());
  });

  it('has no import that points to a higher layer', () => {
    expect([...sources].flatMap(([file, text]) => findUpwardImports(file, text))).toEqual([]);
  });

  it('detects static, type and lazy imports that point upwards', () => {
    const text = `import { a } from '../cli/a.ts'; import type { B } from '../cli/b.ts';
      await import('../cli/c.ts'); import { d } from '../app/d.ts';`;
    expect(findUpwardImports('web/server.ts', text)).toEqual(
      ['a', 'b', 'c'].map((name) => `web/server.ts -> cli/${name}.ts`),
    );
  });

  it('names no machine outside comments, because the topology declares them', () => {
    // The self-test chooses its own topology.
    expect(
      findMatches(/^(?! *(?:\/?\*|\/\/)).*\b(?:node|lb|web)\d.*/gm, ['app/diagnosis/self-test.ts']),
    ).toEqual([]);
    // "storage" is also a role.
    expect(findMatches(/(?<!role === )'storage'/g, ['lab/state/machine.ts'])).toEqual([]);
  });

  it('keeps terminal input and output in the CLI layer', () => {
    const terminalUse =
      /process\.std(?:in|out)\b|from '(?:@commander-js\/[^']+|inquirer|marked-terminal)'/g;
    expect(findMatches(terminalUse, ['cli/', 'main.ts', 'util/tty.ts'])).toEqual([]);
    expect(findMatches(terminalUse, []).length).toBeGreaterThan(10);
  });
});

describe('import cycles', () => {
  const findIn = (files: Record<string, string>) =>
    findCyclicImports(new Map(Object.entries(files)));

  it('has none among the entries of any folder', () => {
    const advice = 'These imports form a cycle. Move the shared code to an entry below both sides';
    expect(findCyclicImports(sources), advice).toEqual([]);
  });

  it('names the static, type and lazy imports of a cycle, and no other import', () => {
    expect(
      findIn({
        'app/x/a/one.ts': "import { b } from '../b/one.ts'; import { d } from '../d.ts';",
        'app/x/b/deep/two.ts': "import type { C } from '../../c.ts';",
        'app/x/c.ts': "await import('./a/two.ts');",
        'app/x/e.ts': "import './c.ts';",
      }),
    ).toEqual([
      'app/x/a -> app/x/b: app/x/a/one.ts imports app/x/b/one.ts',
      'app/x/b -> app/x/c.ts: app/x/b/deep/two.ts imports app/x/c.ts',
      'app/x/c.ts -> app/x/a: app/x/c.ts imports app/x/a/two.ts',
    ]);
  });

  it('accepts a subfolder that lies between two files of its parent', () => {
    expect(
      findIn({
        'app/top.ts': "import './middle/a.ts'; import './bottom.ts';",
        'app/middle/a.ts': "import '../bottom.ts';",
      }),
    ).toEqual([]);
  });
});

// halab also runs on macOS, which lacks /proc and most Linux tools.
describe('portability to macOS', () => {
  /** Code that runs only on Linux, or that inspects the host and so handles each platform. */
  const linuxOnly = [
    'classroom/backup.ts',
    'classroom/seat/',
    'classroom/spawners/accounts.ts',
    'lab/host/',
    'lab/box/work-dir.ts',
    'util/linux-processes.ts',
    // These have a fallback for other platforms.
    'util/command-line.ts',
    'util/host-speed.ts',
    'util/process.ts',
  ];
  /** Code that refers to files on the VMs, which always run Linux. */
  const aboutGuests = ['checks/', 'trial/faults/', 'cluster/'];

  it('reads /proc and /sys only in Linux-only code', () => {
    const kernelPath = /['`](\/(?:proc|sys)\b[^'`\n]*)/g;
    expect(findMatches(kernelPath, [...linuxOnly, ...aboutGuests])).toEqual([]);
    expect(findMatches(/util\/(linux-processes)\.ts'/g, linuxOnly)).toEqual([]);
    expect(findMatches(kernelPath, []).length).toBeGreaterThan(10);
  });

  it('starts commands that macOS lacks only in Linux-only code', () => {
    const portable = [
      'bash',
      'openssl',
      'ps',
      'qemu-img',
      'qemu-system-x86_64',
      'sh',
      'ssh',
      'ssh-keygen',
      'tar',
      'vagrant',
    ];
    const command = /\b(?:run|runLocally|spawn|spawnSync|execa|stream)\(\s*\[?\s*'([^']+)'/g;
    const unportable = findMatches(command, linuxOnly).filter(
      (line) => !portable.includes(line.slice(line.indexOf(': ') + 2)),
    );
    expect(unportable).toEqual([]);
    expect(findMatches(command, []).length).toBeGreaterThan(20);
  });
});
