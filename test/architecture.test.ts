import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../src/util/paths.ts';

/** The directories of src, from top to bottom. A file may import from its own layer and below. */
const LAYERS = ['cli', 'classroom', 'web', 'app', 'course', 'cluster', 'lab', 'util'];

const srcDir = join(packageRoot, 'src');

/** The text of every TypeScript file, by its path relative to src. */
const sources = new Map(
  readdirSync(srcDir, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => [file.split(sep).join('/'), readFileSync(join(srcDir, file), 'utf8')]),
);

/** Returns the index in LAYERS. main.ts, which is above all layers, gets -1. */
const getLayerIndex = (file: string): number => LAYERS.indexOf(file.split('/')[0] ?? '');

/** Lists the imports of a file that point to a higher layer, including type and lazy imports. */
function findUpwardImports(file: string, text: string): string[] {
  return [...text.matchAll(/(?:\bfrom|\bimport)\s*\(?\s*'(\.[^']+)'/g)]
    .map(([, path = '']) => posix.join(posix.dirname(file), path))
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
    expect(findMatches(/^(?! *(?:\/?\*|\/\/)).*\b(?:node|lb|web)\d.*/gm, [])).toEqual([]);
    expect(findMatches(/'storage'/g, ['lab/state/machine.ts'])).toEqual([]);
  });

  it('keeps terminal input and output in the CLI layer', () => {
    const terminalUse =
      /process\.std(?:in|out)\b|from '(?:@commander-js\/[^']+|inquirer|marked-terminal)'/g;
    expect(findMatches(terminalUse, ['cli/', 'main.ts', 'util/tty.ts'])).toEqual([]);
    expect(findMatches(terminalUse, []).length).toBeGreaterThan(10);
  });
});

// Providers other than the rootless one also run on macOS, which lacks /proc and most Linux tools.
describe('portability to macOS', () => {
  /** Code that runs only on Linux, or that inspects the host and so handles each platform. */
  const linuxOnly = [
    'classroom/seat/',
    'lab/host/',
    'lab/box/build.ts',
    'lab/providers/rootless/',
    // Used only with the system's libvirt.
    'lab/providers/vagrant/data-disks.ts',
    'util/linux-processes.ts',
    // Queries the QEMU version for the rootless provider.
    'app/session/preflight.ts',
    // These have a fallback for other platforms.
    'util/command-line.ts',
    'util/pressure.ts',
    'util/process.ts',
  ];
  /** Code that refers to files on the VMs, which always run Linux. */
  const aboutGuests = ['course/checks/', 'course/faults/', 'cluster/'];

  it('reads /proc and /sys only in Linux-only code', () => {
    const kernelPath = /['`](\/(?:proc|sys)\b[^'`\n]*)/g;
    expect(findMatches(kernelPath, [...linuxOnly, ...aboutGuests])).toEqual([]);
    expect(findMatches(/util\/(linux-processes)\.ts'/g, linuxOnly)).toEqual([]);
    expect(findMatches(kernelPath, []).length).toBeGreaterThan(10);
  });

  it('starts commands that macOS lacks only in Linux-only code', () => {
    const portable = ['openssl', 'ps', 'qemu-img', 'sh', 'ssh', 'ssh-keygen', 'tar', 'vagrant'];
    const command = /\b(?:run|runLocally|spawn|spawnSync|execa|stream)\(\s*\[?\s*'([^']+)'/g;
    const unportable = findMatches(command, linuxOnly).filter(
      (line) => !portable.includes(line.slice(line.indexOf(': ') + 2)),
    );
    expect(unportable).toEqual([]);
    expect(findMatches(command, []).length).toBeGreaterThan(20);
  });
});
