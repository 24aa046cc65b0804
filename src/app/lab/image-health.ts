import * as z from 'zod';
import { createDamagedImageError, type Image } from '../../lab/image/store.ts';
import { type SavedHealth, savedHealthSchema } from './checkpoint-file.ts';

const nameSchema = z.string().regex(/^[\w.:@ -]{1,200}$/);

/** Messages quote these names, and an imported image is not trusted. */
const imageHealthSchema = savedHealthSchema.refine(
  ({ baseline: { reachable, online, connected }, pacemakerNodes }) =>
    [...reachable, ...online, ...connected, ...pacemakerNodes].every(
      (name) => nameSchema.safeParse(name).success,
    ),
);

/**
 * Returns the cluster health that an image records.
 * @throws HalabError if the record is invalid, or names a node that the image does not have.
 */
export function readImageHealth({ id, manifest }: Image): SavedHealth {
  const health = imageHealthSchema.safeParse(manifest.health).data;
  const machines = manifest.machines.map(({ name }) => name);
  // The node names become socket paths and arguments of ssh.
  if (health?.pacemakerNodes.every((name) => machines.includes(name))) return health;
  throw createDamagedImageError(id, "The manifest's record of the cluster's health is invalid.");
}
