import { chmodSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renameDurably } from '../../util/durable-file.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getBoxesDir, getVagrantHome, makeDir, vagrantDir } from '../../util/paths.ts';
import { type Arch, getDefaultArch } from '../state/arch.ts';
import type { LabState } from '../state/lab.ts';
import { getAddonDir, listAddons, normalizeAddons } from './addons.ts';
import { type BoxInput, hashBaseBox, listInputs } from './inputs.ts';

// Each box is stored under the hash of its inputs, so a changed package list gives a new box and an
// unchanged box is never rebuilt.

export const boxName = 'halab/debian13';

export interface Box {
  /** The box name in Vagrant. */
  readonly name: string;
  /** The hex hash of the box's inputs. */
  readonly hash: string;
  /** The path of the .box file. */
  readonly file: string;
  readonly arch: Arch;
  /** The names of the add-ons in the box, sorted. */
  readonly addons: readonly string[];
  /** The course for which the box was selected, if it is known. Suggested commands name it. */
  readonly course?: string | undefined;
}

/** The sources of a box are part of halab, so a process hashes them only once. */
const currentHashes = new Map<string, string>();

/**
 * Returns the box that this halab version uses. The box file may not have been built yet.
 * @throws HalabError (exit 2) if an add-on does not exist.
 */
export function getCurrentBox(arch = getDefaultArch(), addons: readonly string[] = []): Box {
  const addonDirs = normalizeAddons(addons).map(getAddonDir);
  const key = [arch, ...addonDirs].join('\n');
  const hash = currentHashes.get(key) ?? hashBaseBox(join(vagrantDir, 'box'), arch, addonDirs);
  currentHashes.set(key, hash);
  return getBoxByHash(hash, arch, addons);
}

/** Returns the box that this halab version uses for a new lab with the given settings. */
export const getCourseBox = (state: Pick<LabState, 'arch' | 'course' | 'topology'>): Box => ({
  ...getCurrentBox(state.arch, state.topology.addons),
  course: state.course,
});

/** Returns whether a box was built from the source files of this halab version. */
export const isCurrentBox = (box: Pick<Box, 'hash' | 'arch' | 'addons'>): boolean =>
  box.addons.every((name) => listAddons().includes(name)) &&
  box.hash === getCurrentBox(box.arch, box.addons).hash;

/**
 * Checks that a box has all add-ons of a course. Additional add-ons do no harm.
 * @throws HalabError (exit 2) if an add-on is missing.
 */
export function assertBoxHasAddons(box: Box, course: string, addons: readonly string[] = []): void {
  const missing = addons.find((name) => !box.addons.includes(name));
  if (missing === undefined) return;
  throw usageError(
    `The course "${course}" needs the add-on "${missing}", which this box does not contain.`,
    `Use the box that this command builds: ${formatBuildCommand({ ...box, addons, course })}`,
  );
}

/**
 * Returns the file name under which a box is exported and served, such as
 * "halab-debian13-arm64-postgresql.box".
 */
export const getSharedFileName = ({ arch, addons }: Pick<Box, 'arch' | 'addons'>): string =>
  `${['halab-debian13', arch, ...normalizeAddons(addons)].join('-')}.box`;

/**
 * Derives the name and file path of a Vagrant box from the hash of the box's source files. The
 * function does not check whether the box file exists.
 */
export const getBoxByHash = (
  hash: string,
  arch = getDefaultArch(),
  addons: readonly string[] = [],
): Box => ({
  name: `${boxName}-${hash.slice(0, 12)}`,
  hash,
  file: join(getBoxesDir(), hash, 'halab-debian13.box'),
  arch,
  addons: normalizeAddons(addons),
});

/** Lists the source files of a box. The paths are relative to the root of halab's npm package. */
export const listBoxInputs = (addons: readonly string[]): BoxInput[] =>
  ['box', ...addons.map((name) => `addons/${name}`)].flatMap((name) =>
    listInputs(join(vagrantDir, name)).map((input) => ({
      ...input,
      path: `vagrant/${name}/${input.path.slice(2)}`,
    })),
  );

export const isBoxBuilt = (box: Box): boolean => existsSync(box.file);

/**
 * Searches this host for the Vagrant box file that has the given box name. The search includes
 * boxes that were built by other halab versions. Returns null if no box file matches. The file is
 * not read, so the result lists no add-ons.
 */
export function findBuiltBox(name: string, arch = getDefaultArch()): Box | null {
  if (!existsSync(getBoxesDir())) return null;
  const boxes = readdirSync(getBoxesDir()).map((hash) => getBoxByHash(hash, arch));
  return boxes.find((box) => box.name === name && isBoxBuilt(box)) ?? null;
}

/**
 * Returns the `halab box build` command that the user must type to build a given Vagrant box. The
 * command includes the options `--arch` and `--course` only if they are needed.
 */
export const formatBuildCommand = ({
  arch,
  addons,
  course = 'COURSE',
}: Pick<Box, 'arch' | 'addons' | 'course'>): string => {
  const courseOption = addons.length === 0 ? '' : ` --course ${course}`;
  const archOption = getDefaultArch() === arch ? '' : ` --arch ${arch}`;
  return halabCommand(null, `box build${archOption}${courseOption}`);
};

/** Returns the directory in which `vagrant box add` puts box.img, vmlinuz and initrd.img. */
export const getAddedBoxDir = (name: string): string =>
  join(getVagrantHome(), 'boxes', name.replace('/', '-VAGRANTSLASH-'), '0', 'halab');

/** Returns whether a box has been installed with `vagrant box add`. */
export const isBoxAdded = ({ name }: Pick<Box, 'name'>): boolean =>
  existsSync(getAddedBoxDir(name));

/**
 * Moves a verified file into place as the file of a box. Vagrant's copy of an earlier file is
 * deleted, so that new VMs use the new one. Existing VMs keep their own links to the earlier disk.
 */
export function storeBoxFile(box: Box, file: string): void {
  makeDir(dirname(box.file), 0o755);
  chmodSync(file, 0o644);
  rmSync(getAddedBoxDir(box.name), { recursive: true, force: true });
  renameDurably(file, box.file);
}

/** Tells the user that a box was built without Debian's security updates. */
export const reportMissingUpdates = (box: Box, emit: Emit): void =>
  emit({
    type: 'note',
    code: 'box-without-security-updates',
    text: `The box lacks Debian's security updates, because its build could not download them. To build it again: ${formatBuildCommand(box)} --force`,
  });

/**
 * Checks the integrity of a Vagrant box file. The contents must match the checksums in the box's
 * manifest, and the box must have been built from the expected source files. This detects damage
 * from copying, for example with a faulty USB drive or a full disk.
 * @throws HalabError if either check fails or the signal aborts.
 */
export async function verifyBox(box: Box, signal?: AbortSignal): Promise<void> {
  const createError = (reason: string): HalabError =>
    new HalabError('The box failed verification.', {
      reason: `${box.file}: ${reason}`,
      next: `Rebuild the box: ${formatBuildCommand(box)} --force`,
    });
  // Most commands load this module, but few need the tar library.
  const { readBoxFile } = await import('./archive.ts');
  const { InvalidArchiveError } = await import('../transfer/read-tar.ts');
  const manifest = await readBoxFile(box.file, { signal }).catch((error: Error) => {
    throw createError(
      error instanceof InvalidArchiveError
        ? error.message
        : `the box file cannot be read: ${error.message}`,
    );
  });
  if (manifest.hash !== box.hash)
    throw createError(
      `the box was built from different source files (their hash is ${manifest.hash.slice(0, 12)}, but ${box.hash.slice(0, 12)} was expected).`,
    );
}
