import { existsSync, mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { isBuilt, keptBox, wantedBox } from '../../src/lab/box.ts';
import { sourceOf, takeBox } from '../../src/lab/box-store.ts';
import type { WorkEvent } from '../../src/util/events.ts';
import { getBoxesDir } from '../../src/util/paths.ts';
import { writeSmallBox } from './small-box.ts';

let folder = '';
let file = '';
const events: WorkEvent[] = [];
const take = () => takeBox(file, (event) => events.push(event));
const notes = (): string[] =>
  events.flatMap((event) => (event.type === 'note' ? [event.text] : []));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-store-'));
  vi.stubEnv('HALAB_HOME', join(folder, 'home'));
  file = join(folder, 'a stick', 'my.box');
  events.length = 0;
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

describe('where a box is', () => {
  it.each([
    ['192.0.2.7', 'rootless', 'http://192.0.2.7:8613/halab-debian13.box'],
    ['2001:db8::7', 'rootless', 'http://[2001:db8::7]:8613/halab-debian13.box'],
    ['[2001:db8::7]:80', 'rootless', 'http://[2001:db8::7]:80/halab-debian13.box'],
    ['teacher.local:9000', 'virtualbox', 'http://teacher.local:9000/halab-debian13-virtualbox.box'],
  ] as const)('%s is a computer that serves one for %s', (named, kind, url) => {
    expect(sourceOf(named, kind)).toBe(url);
  });

  it.each(['halab-debian31.box', 'teacher', 'stick/a:1', 'https://example.org:8443'])(
    '%s is none',
    (named) => {
      expect(sourceOf(named, 'rootless')).toBe(named);
    },
  );
});

describe('a box from elsewhere', () => {
  it('is as good as one that was built here', async () => {
    const wanted = wantedBox('virtualbox');
    writeSmallBox(file, { madeFrom: wanted.hash, kind: 'virtualbox', pressed: true });
    expect(isBuilt(wanted)).toBe(false);
    expect(await take()).toEqual(wanted);
    expect(isBuilt(wanted)).toBe(true);
    expect(notes()).toEqual([]);
    // Once more does no harm.
    expect(await take()).toEqual(wanted);
    expect(existsSync(file)).toBe(true);
  });

  it('of another version is taken as well, and that is said', async () => {
    writeSmallBox(file, { madeFrom: 'cd'.repeat(32) });
    const { name } = await take();
    expect(name).toBe('halab/debian13-cdcdcdcdcdcd');
    expect(keptBox(name, 'rootless')?.hash).toBe('cd'.repeat(32));
    expect(keptBox(name, 'vmware')).toBeNull();
    expect(notes()[0]).toContain('another version of halab');
  });

  it.each([
    ['breaks off', () => truncateSync(file, 700), 'breaks off'],
    ['is empty', () => writeFileSync(file, ''), 'it is empty'],
    ['is not there', () => rmSync(file), 'ENOENT'],
    ['is changed', () => writeSmallBox(file, { told: 'another image' }), 'it is damaged'],
  ])('that %s is refused, and nothing of it stays', async (_, harm, reason) => {
    writeSmallBox(file);
    harm();
    await expect(take()).rejects.toMatchObject({ reason: expect.stringContaining(reason) });
    expect(readdirSync(getBoxesDir())).toEqual([]);
  });
});
