import { lstatSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { labFiles } from '../state/layout.ts';

/**
 * Returns the id of the image that a lab's VMs are cloned from, or null if Vagrant creates them.
 * A symlink in the lab directory records the image, so this works even if lab.json is corrupt.
 */
export function getLinkedImageId(lab: { readonly dir: string }): string | null {
  const link = labFiles.image(lab);
  const isLink = lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? basename(readlinkSync(link)) : null;
}

/** Returns whether a lab's VMs are cloned from an image. */
export const isClone = (lab: { readonly dir: string }): boolean => getLinkedImageId(lab) !== null;
