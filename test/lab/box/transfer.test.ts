import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Header, type HeaderData, Pax } from 'tar';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findBuiltBox, getCurrentBox, isBoxBuilt } from '../../../src/lab/box/box.ts';
import { importBox, resolveBoxSource } from '../../../src/lab/box/transfer.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { getBoxesDir } from '../../../src/util/paths.ts';
import { writeSmallBox } from './small-box.ts';

let dir = '';
let file = '';
const events: WorkEvent[] = [];
const importFile = () => importBox(file, (event) => events.push(event));
const getNotes = (): string[] =>
  events.flatMap((event) => (event.type === 'note' ? [event.text] : []));

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-store-'));
  vi.stubEnv('HALAB_HOME', join(dir, 'home'));
  vi.spyOn(process, 'arch', 'get').mockReturnValue('x64');
  file = join(dir, 'a stick', 'my.box');
  events.length = 0;
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true, force: true });
});

describe('resolveBoxSource', () => {
  it.each([
    ['192.0.2.7', 'http://192.0.2.7:8613/halab-debian13-amd64.box'],
    ['2001:db8::7', 'http://[2001:db8::7]:8613/halab-debian13-amd64.box'],
    ['[2001:db8::7]:80', 'http://[2001:db8::7]:80/halab-debian13-amd64.box'],
    ['teacher.local:9000', 'http://teacher.local:9000/halab-debian13-amd64.box'],
  ] as const)('treats %s as a host that serves the box', (source, url) => {
    expect(resolveBoxSource(source)).toBe(url);
  });

  it.each(['halab-debian31.box', 'teacher', 'stick/a:1', 'https://example.org:8443'])(
    'does not treat %s as a host',
    (source) => {
      expect(resolveBoxSource(source)).toBe(source);
    },
  );
});

describe('importing a box file', () => {
  it('stores it like a locally built box', async () => {
    const expected = getCurrentBox();
    writeSmallBox(file, { inputHash: expected.hash, isCompressed: true });
    expect(isBoxBuilt(expected)).toBe(false);
    expect(await importFile()).toEqual(expected);
    expect(isBoxBuilt(expected)).toBe(true);
    expect(getNotes()).toEqual([]);
    // Importing it again is harmless.
    expect(await importFile()).toEqual(expected);
    expect(existsSync(file)).toBe(true);
  });

  it('reports progress while it verifies the checksums', async () => {
    writeSmallBox(file);
    await importFile();
    expect(events).toContainEqual(
      expect.objectContaining({ type: 'step-progress', text: 'verifying checksums' }),
    );
  });

  it('accepts a box from another halab version, with a notice', async () => {
    writeSmallBox(file, { inputHash: 'cd'.repeat(32) });
    const { name } = await importFile();
    expect(name).toBe('halab/debian13-cdcdcdcdcdcd');
    expect(findBuiltBox(name)?.hash).toBe('cd'.repeat(32));
    expect(findBuiltBox('halab/debian13-abababababab')).toBeNull();
    expect(getNotes()[0]).toContain('another halab version');
  });

  it.each([
    ['is truncated', () => truncateSync(file, 700), 'the box file is truncated'],
    ['is empty', () => writeFileSync(file, ''), 'the file is empty'],
    ['is missing', () => rmSync(file), 'does not exist'],
    [
      'was modified',
      () => writeSmallBox(file, { manifestImage: 'another image' }),
      'the box is damaged',
    ],
  ])('rejects a file that %s and keeps nothing', async (_, damage, reason) => {
    writeSmallBox(file);
    damage();
    await expect(importFile()).rejects.toMatchObject({ reason: expect.stringContaining(reason) });
    expect(readdirSync(getBoxesDir())).toEqual([]);
  });
});

describe('a box with an additional entry', () => {
  function encodeHeader(data: HeaderData): Buffer {
    const block = Buffer.alloc(512);
    new Header({ path: 'extra', type: 'File', size: 0, ...data }).encode(block);
    return block;
  }
  function importWith(...blocks: Buffer[]) {
    writeSmallBox(file);
    writeFileSync(file, Buffer.concat([...blocks, readFileSync(file)]));
    return importFile();
  }
  const symlink = encodeHeader({ type: 'SymbolicLink', linkpath: '/etc' });

  it('is rejected if the entry is a Vagrantfile, which would run on the host', () =>
    expect(importWith(encodeHeader({ path: 'Vagrantfile' }))).rejects.toMatchObject({
      reason: expect.stringContaining('contains "Vagrantfile"'),
    }));

  it.each([
    [0, 512, false],
    [512, 0, true],
  ])(
    'is rejected if the pax size %i hides a symlink from some readers',
    (paxSize, size, isGlobal) =>
      expect(
        importWith(new Pax({ size: paxSize }, isGlobal).encode(), encodeHeader({ size }), symlink),
      ).rejects.toMatchObject({ reason: expect.stringContaining('overrides the size') }),
  );

  it('is rejected if the tar library would skip the entry', () =>
    expect(importWith(encodeHeader({ type: 'SparseFile' }))).rejects.toMatchObject({
      reason: expect.stringContaining('not a regular file'),
    }));
});
