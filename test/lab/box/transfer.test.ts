import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  findBuiltBox,
  getAddedBoxDir,
  getCurrentBox,
  isBoxAdded,
  isBoxBuilt,
} from '../../../src/lab/box/box.ts';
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
    writeSmallBox(file, { inputHash: expected.hash });
    expect(isBoxBuilt(expected)).toBe(false);
    expect(await importFile()).toEqual(expected);
    expect(isBoxBuilt(expected)).toBe(true);
    expect(getNotes()).toEqual([]);
    // Importing it again is harmless.
    expect(await importFile()).toEqual(expected);
    expect(existsSync(file)).toBe(true);
  });

  it("reports that it replaces a different box, and deletes Vagrant's copy", async () => {
    const box = getCurrentBox();
    writeSmallBox(box.file, { inputHash: box.hash });
    mkdirSync(getAddedBoxDir(box.name), { recursive: true });
    writeSmallBox(file, { inputHash: box.hash });
    await importFile();
    expect([getNotes(), isBoxAdded(box)]).toEqual([[], true]);
    writeSmallBox(file, { inputHash: box.hash, image: 'another build' });
    await importBox(file, (event) => events.push(event), { allowReplacement: true });
    expect(getNotes()).toEqual([
      expect.stringContaining(`replaced a different build of ${box.name}`),
    ]);
    expect(isBoxAdded(box)).toBe(false);
    expect(readFileSync(box.file)).toEqual(readFileSync(file));
  });

  it('warns about a box without security updates', async () => {
    const manifest = { lacksSecurityUpdates: true };
    writeSmallBox(file, { inputHash: getCurrentBox().hash, manifest });
    await importFile();
    expect(getNotes()).toEqual([expect.stringMatching(/security updates.*box build --force$/)]);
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
