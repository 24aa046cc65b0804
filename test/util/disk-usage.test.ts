import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { measureRemovableBytes, sumOverFiles } from '../../src/util/disk-usage.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-disk-use-'));
  for (const name of ['a', 'b', 'c']) {
    mkdirSync(join(dir, name, 'deep'), { recursive: true });
    writeFileSync(join(dir, name, 'deep', 'file'), 'four');
    writeFileSync(join(dir, name, 'file'), '12');
  }
});
afterEach(() => rmSync(dir, { recursive: true }));

describe('sumOverFiles', () => {
  it('sums over all subdirectories and does not follow symlinks', () => {
    symlinkSync(dir, join(dir, 'a', 'round'));
    expect(sumOverFiles(dir, ({ size }) => size)).toBe(18);
  });

  it('counts a file with several hard links once', () => {
    linkSync(join(dir, 'a', 'file'), join(dir, 'b', 'link'));
    expect(sumOverFiles(dir, ({ size }) => size)).toBe(18);
  });

  it('tolerates files and directories that disappear during the walk', () => {
    let seen = 0;
    const sum = sumOverFiles(dir, ({ size }) => {
      // After the first file, delete every entry that has already been listed.
      if (seen++ === 0)
        for (const name of ['a', 'b', 'c']) rmSync(join(dir, name), { recursive: true });
      return size;
    });
    expect({ seen, sum }).toEqual({ seen: 1, sum: 4 });
  });

  it('returns 0 for a missing directory', () => {
    expect(sumOverFiles(join(dir, 'none'), ({ size }) => size)).toBe(0);
  });
});

describe('measureRemovableBytes', () => {
  it('counts a file only if the directories hold all its hard links', () => {
    const [image, box] = [join(dir, 'image'), join(dir, 'box')];
    for (const path of [image, box]) mkdirSync(path);
    writeFileSync(join(box, 'disk'), 'x'.repeat(100_000));
    linkSync(join(box, 'disk'), join(image, 'disk'));
    expect(measureRemovableBytes([image])).toBe(0);
    expect(measureRemovableBytes([image, box])).toBe(statSync(join(box, 'disk')).blocks * 512);
  });
});
