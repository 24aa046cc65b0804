import * as z from 'zod';
import { clusterUnits } from '../../cluster/stacks/index.ts';
import { createDamagedImageError, type Image } from '../../lab/image/store.ts';
import { savedHealthSchema } from './checkpoint-file.ts';

const nameSchema = z.string().regex(/^[\w.:@ -]{1,200}$/);

/** Messages quote these names, and an imported image is not trusted. */
const imageHealthSchema = savedHealthSchema
  .extend({
    /** The cluster's systemd units that were active, by machine name. */
    units: z.record(z.string(), z.array(z.enum(clusterUnits))),
  })
  .refine(({ baseline: { reachable, online, connected }, pacemakerNodes }) =>
    [...reachable, ...online, ...connected, ...pacemakerNodes].every(
      (name) => nameSchema.safeParse(name).success,
    ),
  );

/** The cluster's health when an image was saved. A clone is ready when it is as healthy. */
export type ImageHealth = z.infer<typeof imageHealthSchema>;

/**
 * Returns the cluster health that an image records.
 * @throws HalabError if the record is invalid, or names a node that the image does not have.
 */
export function readImageHealth({ id, manifest }: Image): ImageHealth {
  const health = imageHealthSchema.safeParse(manifest.health).data;
  const machines = manifest.machines.map(({ name }) => name);
  // The node names become arguments of virsh and ssh.
  if (health?.pacemakerNodes.every((name) => machines.includes(name))) return health;
  throw createDamagedImageError(id, "The manifest's record of the cluster's health is invalid.");
}
