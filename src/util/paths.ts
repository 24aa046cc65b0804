import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import envPaths from 'env-paths';
import { HalabError } from './errors.ts';
import { formatShellCommand } from './quote.ts';

/** The folder of the package: it holds lessons/ and vagrant/, whether run from source, from dist/ or installed. */
export const packageRoot: string = findPackageRoot(dirname(fileURLToPath(import.meta.url)));

function findPackageRoot(from: string): string {
  for (let folder = from; ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder;
    if (folder === dirname(folder)) throw new Error(`no package.json above ${from}`);
  }
}

/** The version of this halab. */
export const packageVersion = (): string =>
  (JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as { version: string })
    .version;

/** Build output. Child processes start from here, even when the parent runs from source. */
export const distDir: string = join(packageRoot, 'dist');
export const mainScript: string = join(distDir, 'main.js');
export const lessonsDir: string = join(packageRoot, 'lessons');
export const vagrantDir: string = join(packageRoot, 'vagrant');

/**
 * Where halab keeps labs and boxes, always an absolute path: $HALAB_HOME, or the user's data folder by the
 * platform's custom (XDG Base Directory Specification on Linux: ~/.local/share/halab).
 */
export function getHalabHome(): string {
  // Absolute at once: Vagrant, ssh and libvirt are started in folders of their own.
  if (process.env.HALAB_HOME) return resolve(process.env.HALAB_HOME);
  // Without a HOME, or with a relative one, what the system knows of the user.
  if (!isAbsolute(homedir())) return join(userInfo().homedir, '.local', 'share', 'halab');
  return isStrayDataHome(process.env.XDG_DATA_HOME)
    ? join(homedir(), '.local', 'share', 'halab')
    : envPaths('halab', { suffix: '' }).data;
}

/**
 * Whether $XDG_DATA_HOME is not the user's: a snap (the terminal of VS Code) sets one of its own that changes with
 * every version of the snap, and the lab would be gone; the specification has a relative one ignored.
 */
const isStrayDataHome = (folder: string | undefined): boolean =>
  process.platform === 'linux' &&
  Boolean(folder) &&
  (!isAbsolute(folder ?? '') || (folder ?? '').startsWith(join(homedir(), 'snap', '/')));

export const getLabsDir = (): string => join(getHalabHome(), 'labs');
export const getBoxesDir = (): string => join(getHalabHome(), 'boxes');
/** Vagrant's own home for rootless labs, apart from the user's ~/.vagrant.d. */
export const vagrantHome = (): string => join(getHalabHome(), 'vagrant');
/** The user's own Vagrant home, where the machines of all other labs have their box (Vagrant's documentation, VAGRANT_HOME). */
export const userVagrantHome = (): string =>
  process.env.VAGRANT_HOME ? resolve(process.env.VAGRANT_HOME) : join(homedir(), '.vagrant.d');

/**
 * Makes a folder and those above it, unless they are there. Not by mkdirSync's `recursive`, which
 * says ENOENT where the file system is read-only.
 * @throws HalabError when something else is in its place, or no folder can be there; else the error of mkdir(2).
 */
export function makeDir(folder: string, mode = 0o700): void {
  makePart(folder, mode, folder);
}

/** As makeFolder, for a folder that is, or is above, the one that is wanted. */
function makePart(folder: string, mode: number, wanted: string): void {
  const inTheWay = (reason: string): HalabError =>
    new HalabError(`The folder ${wanted} cannot be made.`, {
      reason,
      next: `Look at it: ls -ld ${formatShellCommand([folder])}. Or name another folder: HALAB_HOME=FOLDER halab …`,
    });
  const found = statSync(folder, { throwIfNoEntry: false });
  if (found?.isDirectory() === true) return;
  if (found !== undefined) throw inTheWay(`${folder} is there, and is no folder.`);
  makePart(dirname(folder), mode, wanted);
  try {
    mkdirSync(folder, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Where a program gives the folders, as in /proc, there is none but those.
    if (code === 'ENOENT') throw inTheWay(`${dirname(folder)} takes no folders.`);
    if (code !== 'EEXIST') throw error;
    // Another halab may have been quicker. Or it is a link that leads nowhere.
    if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
      throw inTheWay(`${folder} is there, and is no folder.`);
  }
}
