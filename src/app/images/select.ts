import { type Image, listImages } from '../../lab/image/store.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { describeImage } from './budget.ts';

/**
 * Returns the images that the user names, oldest first. A name is an image id, a lesson id or
 * COURSE/LESSON. A lesson selects all of its images. An empty list selects every image.
 * @throws HalabError (exit 2) if a name matches no image.
 */
export function selectImages(names: readonly string[], images = listImages()): Image[] {
  const matches = (image: Image, name: string): boolean =>
    [image.id, image.manifest.start?.lesson, describeImage(image)].includes(name);
  const unknown = names.find((name) => !images.some((image) => matches(image, name)));
  if (unknown !== undefined)
    throw usageError(
      `There is no lab image "${unknown}" on this host.`,
      `List the images: ${halabCommand(null, 'image list')}`,
    );
  return images.filter((image) => names.length === 0 || names.some((name) => matches(image, name)));
}
