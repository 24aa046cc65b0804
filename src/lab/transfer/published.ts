import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { getBoxesDir } from '../../util/paths.ts';
import { downloadVerified } from './verified.ts';

/**
 * Looks a box or an image up in the file SHA256SUMS below HALAB_DOWNLOAD_URL. The names there
 * contain the hash of the inputs, so halab never downloads a file that does not fit. Returns null
 * if no URL is configured, or if the list lacks the file.
 * @throws HalabError if the list cannot be fetched, or does not match HALAB_DOWNLOAD_SHA256.
 */
export async function findPublishedFile(
  kind: 'box' | 'image',
  inputHash: string,
  { emit, signal }: { emit: Emit; signal?: AbortSignal | undefined },
): Promise<{ url: string; sha256: string } | null> {
  const baseUrl = process.env.HALAB_DOWNLOAD_URL?.replace(/\/+$/, '');
  if (!baseUrl) return null;
  const listHash = process.env.HALAB_DOWNLOAD_SHA256?.toLowerCase() ?? '';
  const advice =
    'Check that HALAB_DOWNLOAD_URL offers the file SHA256SUMS, and that HALAB_DOWNLOAD_SHA256 is its checksum. To build on this host, unset HALAB_DOWNLOAD_URL.';
  if (!/^[0-9a-f]{64}$/.test(listHash))
    throw usageError('HALAB_DOWNLOAD_URL needs a checksum.', advice);
  const list = await downloadVerified(
    { url: `${baseUrl}/SHA256SUMS`, sha256: listHash, advice },
    { cacheDir: join(getBoxesDir(), '.published'), signal },
  ).finally(() => throwIfAborted(signal));
  const name = `halab-${inputHash.slice(0, 12)}.${kind}`;
  const sha256 = new RegExp(`^([0-9a-f]{64}) [ *]${name}$`, 'm').exec(
    readFileSync(list, 'utf8'),
  )?.[1];
  if (sha256 !== undefined) return { url: `${baseUrl}/${name}`, sha256 };
  emit({
    type: 'note',
    code: 'not-published',
    text: `HALAB_DOWNLOAD_URL does not offer ${name}, so halab builds the ${kind}.`,
  });
  return null;
}
