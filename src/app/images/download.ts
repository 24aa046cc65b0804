import type { Image } from '../../lab/image/store.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { findPublishedFile } from '../../lab/transfer/published.ts';
import type { ImageContext } from './context.ts';
import { findBuildRoute, findImage, hashImageInputs, type ImageTarget } from './identity.ts';

/**
 * Imports the image of a target from HALAB_DOWNLOAD_URL. If it is not published, imports the image
 * of the latest lesson that a build would have to solve, and returns null.
 */
export async function downloadImage(
  lab: Lab,
  target: ImageTarget,
  { emit, signal }: ImageContext,
): Promise<Image | null> {
  let published = await findPublishedFile('image', hashImageInputs(lab, target), { emit, signal });
  // The user has been told that the target is not published. One such note is enough.
  const quiet = { emit: () => {}, signal };
  if (target.lesson !== null)
    for (const lesson of findBuildRoute(lab, target).lessonsToSolve.slice(1).reverse()) {
      const inputs = hashImageInputs(lab, { ...target, lesson });
      published ??= await findPublishedFile('image', inputs, quiet);
    }
  if (published === null) return null;
  const { importImages } = await import('../../lab/image/transfer.ts');
  await importImages(published.url, emit, { sha256: published.sha256, signal });
  return findImage(lab, target);
}
