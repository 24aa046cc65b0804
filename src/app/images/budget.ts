import type { ImageManifest } from '../../lab/image/manifest.ts';
import { type Image, pruneImages } from '../../lab/image/store.ts';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatBytes } from '../../util/format-size.ts';

const DEFAULT_BUDGET_GB = 20;

/**
 * Returns how much disk space all images may use together, in bytes.
 * @throws HalabError (exit 2) if HALAB_IMAGE_BUDGET_GB is not a number.
 */
export function getImageBudgetBytes(): number {
  const text = process.env.HALAB_IMAGE_BUDGET_GB?.trim() || String(DEFAULT_BUDGET_GB);
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1e9;
  throw usageError(
    `HALAB_IMAGE_BUDGET_GB must be a number of gigabytes, but it is "${text}".`,
    `Set the variable to a number, or unset it to use the default of ${DEFAULT_BUDGET_GB}.`,
  );
}

/** Describes what an image holds, such as "pacemaker/fencing". */
export const describeImage = ({
  manifest: { start },
}: {
  manifest: Pick<ImageManifest, 'start'>;
}): string => (start === null ? 'new VMs' : `${start.course}/${start.lesson}`);

/** Removes the least recently used images that exceed the budget, and tells the user. */
export function enforceImageBudget(kept: readonly Image[], emit: Emit): void {
  const budgetBytes = getImageBudgetBytes();
  const removed = pruneImages(
    budgetBytes,
    kept.map(({ id }) => id),
  );
  if (removed.length === 0) return;
  emit({
    type: 'note',
    code: 'images-pruned',
    text: `To keep the lab images within ${formatBytes(budgetBytes)}, halab removed those that were used least recently: ${removed.map(describeImage).join(', ')}. To change the limit, set HALAB_IMAGE_BUDGET_GB.`,
  });
}
