import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmdirSync,
  rmSync,
  statfsSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getBuildDir, listBuildLocations } from '../../../src/lab/box/build-location.ts';

const originalEnv = { TMPDIR: process.env.TMPDIR, HALAB_HOME: process.env.HALAB_HOME };
let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-place-'));
  chmodSync(dir, 0o755);
  process.env.HALAB_HOME = join(dir, 'home');
});
afterEach(() => {
  rmSync(dir, { recursive: true });
  for (const [name, value] of Object.entries(originalEnv)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
});

/** Sets TMPDIR to a directory and returns the problem reported for it. */
function getProblem(path: string): string | null | undefined {
  process.env.TMPDIR = path;
  return listBuildLocations().find((location) => location.dir === path)?.problem;
}

describe('box build locations', () => {
  it('tries TMPDIR, /var/tmp, the halab home and /tmp, in that order', () => {
    process.env.TMPDIR = dir;
    expect(listBuildLocations().map((location) => location.dir)).toEqual([
      dir,
      '/var/tmp',
      join(dir, 'home'),
      '/tmp',
    ]);
    process.env.TMPDIR = '/tmp/';
    expect(listBuildLocations().map((location) => location.dir)).toEqual([
      '/tmp',
      '/var/tmp',
      join(dir, 'home'),
    ]);
    process.env.TMPDIR = 'relative';
    expect(listBuildLocations()[0]?.dir).toBe('/var/tmp');
  });

  it('gives each user a separate build directory', () => {
    expect(getBuildDir({ dir: '/var/tmp' })).toBe(`/var/tmp/halab-build-${process.getuid?.()}`);
  });

  it('accepts a directory with enough space and leaves no files in it', () => {
    const { bavail, bsize } = statfsSync(dir);
    const hasSpace = bavail * bsize >= 4096 * 2 ** 20;
    expect(getProblem(dir)).toEqual(
      hasSpace
        ? null
        : expect.stringMatching(/MiB free, but building the Vagrant box needs 4096 MiB/),
    );
    expect(readdirSync(dir)).toEqual([]);
  });

  it('rejects a world-writable directory without the sticky bit', () => {
    chmodSync(dir, 0o777);
    expect(getProblem(dir)).toBe(
      'the directory is unsafe because other users could replace files in it',
    );
  });

  it('marks a location as taken if the build directory is a symlink', () => {
    const isTaken = (): boolean | undefined =>
      listBuildLocations().find((location) => location.dir === dir)?.isTaken;
    process.env.TMPDIR = dir;
    expect(isTaken()).toBe(false);
    mkdirSync(getBuildDir({ dir }));
    expect(isTaken()).toBe(false);
    rmdirSync(getBuildDir({ dir }));
    symlinkSync('/tmp', getBuildDir({ dir }));
    expect(isTaken()).toBe(true);
  });

  it('rejects a directory that does not exist', () => {
    expect(getProblem(join(dir, 'none'))).toBe('the directory does not exist');
  });

  it('rejects a directory that is not writable', () => {
    expect(getProblem('/proc')).not.toBeNull();
  });

  it('rejects a private directory unless the user is root', () => {
    chmodSync(dir, 0o700);
    const root = process.getuid?.() === 0;
    expect(getProblem(dir)).toEqual(
      root
        ? null
        : 'halab builds the Vagrant box under other user IDs, and those users cannot enter this directory',
    );
  });
});
