import { execFile } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HalabError } from '../../src/util/errors.ts';
import { ensurePrivateDir, makeRunDir, removeRunDir } from '../../src/util/private-dir.ts';
import { buildPrograms } from '../support/build-programs.ts';

let parent: string;
let dir: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'halab-own-'));
  chmodSync(parent, 0o1777);
  dir = join(parent, 'halab-build-1000');
});
afterEach(() => rmSync(parent, { recursive: true }));

const getMode = (path: string): string => (statSync(path).mode & 0o7777).toString(8);
function getRejection(): Pick<HalabError, 'message' | 'reason' | 'next'> {
  try {
    ensurePrivateDir(dir, 0o711, 'halab builds the box there.');
  } catch (error) {
    if (error instanceof HalabError) return error;
    throw error;
  }
  throw new Error('ensurePrivateDir accepted the path');
}

describe('ensurePrivateDir', () => {
  it('creates the directory with the given mode regardless of the umask', () => {
    const umask = process.umask(0o077);
    ensurePrivateDir(dir, 0o711, 'x');
    process.umask(umask);
    expect(getMode(dir)).toBe('711');
  });

  it("reuses the user's existing directory and resets its mode", () => {
    mkdirSync(dir);
    chmodSync(dir, 0o777);
    ensurePrivateDir(dir, 0o711, 'x');
    expect(getMode(dir)).toBe('711');
  });

  it("rejects a symlink to the user's own directory and does not change the target", () => {
    const target = join(parent, 'target');
    mkdirSync(target, { mode: 0o750 });
    symlinkSync(target, dir);
    expect(getRejection()).toMatchObject({
      message: `${dir} is a symbolic link.`,
      reason: 'halab builds the box there. The path must be a real directory that you own.',
      next: `Remove the path, then run the halab command again. To remove it: sudo rm -r ${dir}`,
    });
    expect(getMode(target)).toBe('750');
  });

  it('rejects a dangling symlink', () => {
    symlinkSync(join(parent, 'nothing'), dir);
    expect(getRejection().message).toBe(`${dir} is a symbolic link.`);
    expect(existsSync(join(parent, 'nothing'))).toBe(false);
  });

  it('rejects a regular file', () => {
    writeFileSync(dir, '');
    expect(getRejection().message).toBe(`${dir} is not a directory.`);
  });

  // Only root can change a file's owner. test/e2e/homes.ts covers this with a second user.
  describe.runIf(process.getuid?.() === 0)('a path that another user owns', () => {
    it('is rejected if it is a directory', () => {
      mkdirSync(dir, { mode: 0o777 });
      chownSync(dir, 65_534, 65_534);
      expect(getRejection()).toMatchObject({
        message: `${dir} does not belong to you.`,
        reason:
          'halab builds the box there. Another user has already created the path, so halab cannot use it safely.',
      });
    });

    it("is rejected if it is a symlink to the user's own directory", () => {
      mkdirSync(join(parent, 'target'));
      symlinkSync(join(parent, 'target'), dir);
      lchownSync(dir, 65_534, 65_534);
      expect(getRejection().message).toBe(`${dir} does not belong to you.`);
      expect(lstatSync(dir).isSymbolicLink()).toBe(true);
    });
  });

  it('makes both a runtime directory and its parent private', () => {
    makeRunDir(join(dir, '01234567'));
    expect([dir, join(dir, '01234567')].map(getMode)).toEqual(['700', '700']);
  });
});

it('creates a runtime directory while another process removes the shared parent', {
  tags: 'slow',
}, async () => {
  const built = await buildPrograms({ 'private-dir': 'src/util/private-dir' });
  const script = `
    const [, module, dir] = process.argv;
    const { makeRunDir, removeRunDir } = await import(module);
    for (let times = 0; times < 500; times++) {
      makeRunDir(dir);
      removeRunDir(dir);
    }`;
  const run = (name: string): Promise<unknown> =>
    promisify(execFile)(process.execPath, [
      ...['--input-type=module', '--eval', script],
      ...[join(built, 'private-dir.js'), join(dir, name)],
    ]);
  try {
    await Promise.all(['one', 'other'].map(run));
  } finally {
    rmSync(built, { recursive: true });
  }
  expect(existsSync(dir)).toBe(false);
});

it('removes no runtime directory through a symlink', () => {
  const kept = join(parent, 'target', '01234567');
  mkdirSync(kept, { recursive: true });
  symlinkSync(join(parent, 'target'), dir);
  removeRunDir(join(dir, '01234567'));
  expect(existsSync(kept)).toBe(true);
});
