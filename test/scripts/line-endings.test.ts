import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hashBaseBox } from '../../src/lab/box/inputs.ts';
import { packageRoot } from '../../src/util/paths.ts';

// The repository may belong to another user, and the tests run without the user's Git settings.
const git = (...args: string[]): string =>
  execFileSync('git', ['-c', 'safe.directory=*', ...args], { cwd: packageRoot, encoding: 'utf8' });

/** Writes the files in Git's index to a new directory, as `git clone` does. */
function checkOut(autocrlf: boolean): string {
  const dir = mkdtempSync(join(tmpdir(), 'halab-checkout-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  git('-c', `core.autocrlf=${autocrlf}`, 'checkout-index', '--all', `--prefix=${dir}/`);
  return dir;
}

it.runIf(existsSync(join(packageRoot, '.git')))(
  'a checkout by Git for Windows has the same files and the same box hash',
  { tags: 'slow' },
  () => {
    const [windows, linux] = [checkOut(true), checkOut(false)];
    const files = git('ls-files', '-z').split('\0').slice(0, -1);
    expect(files).toContain('vagrant/builder/init');
    const differs = (file: string): boolean =>
      !readFileSync(join(windows, file)).equals(readFileSync(join(linux, file)));
    expect(files.filter(differs)).toEqual([]);
    const hashBox = (dir: string): string => hashBaseBox(join(dir, 'vagrant', 'box'), 'amd64');
    expect(hashBox(windows)).toBe(hashBox(linux));
  },
);
