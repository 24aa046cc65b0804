import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import envPaths from 'env-paths';
import { HalabError } from './errors.ts';
import { formatShellCommand } from './quote.ts';

/**
 * The package's root directory, which contains lessons/ and vagrant/. It is correct whether halab
 * runs from source, from dist/ or as an installed package.
 */
export const packageRoot: string = findPackageRoot(dirname(fileURLToPath(import.meta.url)));

function findPackageRoot(startDir: string): string {
  for (let dir = startDir; ; dir = dirname(dir)) {
    if (existsSync(join(dir, 'package.json'))) return dir;
    if (dir === dirname(dir))
      throw new Error(
        `halab cannot locate its installation directory: there is no package.json in ${startDir} or in any parent directory.`,
      );
  }
}

/** Reads halab's version from package.json. */
export const getPackageVersion = (): string =>
  (JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as { version: string })
    .version;

/** Build output. Child processes start from here, even when the parent runs from source. */
export const distDir: string = join(packageRoot, 'dist');
export const mainScript: string = join(distDir, 'main.js');
export const lessonsDir: string = join(packageRoot, 'lessons');

/** The directory of the built-in scenarios. */
export const scenariosDir: string = join(packageRoot, 'scenarios');
export const vagrantDir: string = join(packageRoot, 'vagrant');

/**
 * Returns the absolute path of the directory that stores labs and boxes: $HALAB_HOME, or the
 * platform's user data directory (~/.local/share/halab on Linux, following the XDG Base Directory
 * Specification).
 */
export function getHalabHome(): string {
  // Resolve it now, because Vagrant, ssh and QEMU run in other working directories.
  if (process.env.HALAB_HOME) return resolve(process.env.HALAB_HOME);
  // If HOME is empty or relative, use the home directory from the user database.
  if (!isAbsolute(homedir())) return join(userInfo().homedir, '.local', 'share', 'halab');
  return isSnapDataHome(process.env.XDG_DATA_HOME)
    ? join(homedir(), '.local', 'share', 'halab')
    : envPaths('halab', { suffix: '' }).data;
}

/**
 * Returns true if this value of $XDG_DATA_HOME is below `~/snap`. A snap package such as VS Code
 * sets a new path after every update, so labs stored under the old path would seem to disappear.
 */
const isSnapDataHome = (dir = ''): boolean =>
  process.platform === 'linux' && dir.startsWith(join(homedir(), 'snap', '/'));

export const getLabsDir = (): string => join(getHalabHome(), 'labs');
export const getImagesDir = (): string => join(getHalabHome(), 'images');
export const getBoxesDir = (): string => join(getHalabHome(), 'boxes');
/** Returns halab's own VAGRANT_HOME, which is separate from the user's `~/.vagrant.d`. */
export const getVagrantHome = (): string => join(getHalabHome(), 'vagrant');

/**
 * Creates a directory and any missing parents. Avoids the `recursive` option of `mkdirSync`, which
 * reports a read-only file system as ENOENT.
 * @throws HalabError if a file is in the way or the parent cannot contain directories. Other errors
 * from mkdir(2) are rethrown.
 */
export function makeDir(dir: string, mode = 0o700): void {
  makeDirRecursive(dir, mode, dir);
}

/**
 * Creates `dir` and its missing parents recursively. `target` is the directory that the caller
 * originally requested, and is only used in error messages.
 */
function makeDirRecursive(dir: string, mode: number, target: string): void {
  const createError = (reason: string): HalabError =>
    new HalabError(`Cannot create the directory ${target}.`, {
      reason,
      next: `Examine the path (ls -ld ${formatShellCommand([dir])}), or set HALAB_HOME to another directory.`,
    });
  const stats = statSync(dir, { throwIfNoEntry: false });
  if (stats?.isDirectory() === true) return;
  if (stats !== undefined) throw createError(`${dir} exists and is not a directory.`);
  makeDirRecursive(dirname(dir), mode, target);
  try {
    mkdirSync(dir, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Virtual file systems such as /proc answer mkdir with ENOENT.
    if (code === 'ENOENT')
      throw createError(`The file system does not allow creating directories in ${dirname(dir)}.`);
    if (code !== 'EEXIST') throw error;
    // Either another halab process has just created it, or the path is a dangling symlink.
    if (statSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true)
      throw createError(`${dir} exists and is not a directory.`);
  }
}
