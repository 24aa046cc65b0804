import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { labFiles } from './layout.ts';

type Directory = { readonly dir: string };

// A stash keeps one checkpoint after the lab's VMs have been replaced. Its directory has the layout
// of a lab's. The symlink to the image is created last and removed first, so it marks a complete
// stash.

/** Returns the location of a stash, which need not exist. */
export const getStash = (lab: Directory, name: string): Directory => ({
  dir: join(labFiles.stashes(lab), name),
});

export const hasStash = (lab: Directory, name: string): boolean =>
  existsSync(labFiles.image(getStash(lab, name)));

/** Returns the sorted names of a lab's stashes, including incomplete ones. */
export const listStashNames = (lab: Directory): string[] =>
  existsSync(labFiles.stashes(lab)) ? readdirSync(labFiles.stashes(lab)).sort() : [];

/** Returns the path of the file that exists until all work in a stash has been graded. */
export const getUngradedMarker = (lab: Directory, name: string): string =>
  join(getStash(lab, name).dir, 'ungraded');

/** Returns the sorted names of the stashes that halab may delete without a confirmation. */
export const listGradedStashes = (lab: Directory): string[] =>
  listStashNames(lab).filter((name) => !existsSync(getUngradedMarker(lab, name)));

/** Deletes the named stashes, or all of them. */
export function deleteStashes(lab: Directory, names = listStashNames(lab)): void {
  for (const stash of names.map((name) => getStash(lab, name))) {
    rmSync(labFiles.image(stash), { force: true });
    rmSync(stash.dir, { recursive: true, force: true });
  }
}
