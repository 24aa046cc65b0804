import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { HalabError } from '../util/errors.ts';
import { getBoxesDir, userVagrantHome, vagrantDir, vagrantHome } from '../util/paths.ts';
import { NoBox, readBoxFile } from './box-file.ts';
import { type BoxInput, hashOfBase, hashOfPacked, inputsIn } from './box-inputs.ts';
import { type Arch, ownArch, type ProviderName, usualArch } from './providers/names.ts';

/**
 * The offline boxes: the base box, built once from Debian's packages, and what is packed of it for hypervisors that take no
 * kernel from outside. Each is kept by the hash of its inputs, so that a changed package list makes a new box and an
 * unchanged one is never built twice.
 */

export const boxName = 'halab/debian13';

export interface Box {
  /** Name in Vagrant. */
  readonly name: string;
  /** Hash of its inputs, hex. */
  readonly hash: string;
  /** The .box file. */
  readonly file: string;
  /** The kind of machines that are made of it. */
  readonly for: ProviderName;
  readonly arch: Arch;
}

/** Whether a kind of machines starts the base box as it is, with a kernel from outside; for all others it is packed. */
export const takesBaseBox = (kind: ProviderName): kind is 'rootless' => kind === 'rootless';

/** The box of a kind that the inputs in this package make, whether it is built yet or not. */
export function wantedBox(kind: ProviderName = 'rootless', arch = usualArch(kind)): Box {
  const base = hashOfBase(join(vagrantDir, 'box'), arch);
  return boxOf(
    takesBaseBox(kind) ? base : hashOfPacked(base, join(vagrantDir, 'disk'), kind),
    kind,
    arch,
  );
}

/** The box of that hash and kind, in its place among halab's own. */
export const boxOf = (hash: string, kind: ProviderName, arch = usualArch(kind)): Box => ({
  name: `${boxName}-${hash.slice(0, 12)}`,
  hash,
  file: join(
    getBoxesDir(),
    hash,
    takesBaseBox(kind)
      ? 'halab-debian13.box'
      : `halab-debian13-${kind}${arch === 'amd64' ? '' : `-${arch}`}.box`,
  ),
  for: kind,
  arch,
});

/** What a box of a kind is made from: files of this package, named from its root. */
export const inputsOf = (kind: ProviderName): BoxInput[] =>
  (takesBaseBox(kind) ? ['box'] : ['box', 'disk']).flatMap((name) =>
    inputsIn(join(vagrantDir, name)).map((input) => ({
      ...input,
      path: `vagrant/${name}/${input.path.slice(2)}`,
    })),
  );

export const isBuilt = (box: Box): boolean => existsSync(box.file);

/** The box of that name and kind, if halab has its file, also of another version of halab; null when it has not. */
export function keptBox(name: string, kind: ProviderName, arch = usualArch(kind)): Box | null {
  if (!existsSync(getBoxesDir())) return null;
  const boxes = readdirSync(getBoxesDir()).map((hash) => boxOf(hash, kind, arch));
  return boxes.find((box) => box.name === name && isBuilt(box)) ?? null;
}

/** What a person types to have a box built. */
export const commandFor = ({ for: kind, arch }: Pick<Box, 'for' | 'arch'>): string => {
  // The base box for ARM is built for QEMU's sake alone.
  if (arch !== 'amd64') return `halab box build --for qemu --arch ${arch}`;
  // On ARM the usual box is QEMU's.
  const isUsual = takesBaseBox(kind) && ownArch() === arch;
  return `halab box build${isUsual ? '' : ` --for ${kind}`}${usualArch(kind) === arch ? '' : ` --arch ${arch}`}`;
};

const addedFolder = (name: string): string[] => ['boxes', name.replace('/', '-VAGRANTSLASH-')];

/** The folder below Vagrant's home that holds the kernel of a box which Vagrant has. */
export const bootFiles = (name: string): string[] => [...addedFolder(name), '0', 'libvirt'];

/** Whether Vagrant has a box of that name, in a home of Vagrant's: halab's own unless told. */
export const isAdded = ({ name }: Pick<Box, 'name'>, home = vagrantHome()): boolean =>
  existsSync(join(home, ...addedFolder(name)));

/** Names of halab's boxes that the user's own Vagrant has: they are Vagrant's, which alone may remove them. */
export function boxesOfUser(): string[] {
  const folder = join(userVagrantHome(), 'boxes');
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .map((name) => name.replace('-VAGRANTSLASH-', '/'))
    .filter((name) => name.startsWith(boxName));
}

/**
 * Compares a box with its own manifest, and the manifest with what it is to be: a box may have come by a memory stick, or
 * the disk may have filled up while it was copied.
 * @throws HalabError when it is damaged or another one, or when the signal aborts.
 */
export async function verifyBox(box: Box, signal?: AbortSignal): Promise<void> {
  const wrong = (reason: string): HalabError =>
    new HalabError('The box is not the one that halab needs.', {
      reason: `${box.file}: ${reason}`,
      next: `Build it again: ${commandFor(box)} --force`,
    });
  const told = await readBoxFile(box.file, { signal }).catch((error: Error) => {
    throw wrong(error instanceof NoBox ? error.message : `it cannot be read: ${error.message}`);
  });
  if (told.hash !== box.hash)
    throw wrong(
      `it was made from other inputs (${told.hash.slice(0, 12)}, not ${box.hash.slice(0, 12)}).`,
    );
}
