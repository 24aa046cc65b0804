import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { HalabError } from '../../util/errors.ts';
import { hashFile } from '../../util/hash-file.ts';
import { makeDir } from '../../util/paths.ts';
import { downloadFile } from './download.ts';

export interface CacheOptions {
  readonly cacheDir: string;
  readonly signal?: AbortSignal | undefined;
  /** The delay between download attempts. */
  readonly retryDelayMs?: number;
}

/**
 * Downloads a file to CACHE_DIR/SHA256, unless an intact copy is there, and returns that path.
 * @param advice What the user should do if the download fails or has another checksum.
 * @throws HalabError if the download fails, which keeps the partial file for the next call, or if
 * the checksum differs, which deletes the file.
 */
export async function downloadVerified(
  { url, sha256, advice }: { url: string; sha256: string; advice: string },
  options: CacheOptions,
): Promise<string> {
  const file = join(options.cacheDir, sha256);
  if (existsSync(file) && (await hashFile(file, options.signal)) === sha256) return file;
  const partialDir = `${file}.part`;
  const partialFile = join(partialDir, 'file');
  makeDir(partialDir);
  await downloadFile({ ...options, url, advice, file: partialFile, reportProgress: () => {} });
  const actual = await hashFile(partialFile, options.signal);
  if (actual === sha256) renameSync(partialFile, file);
  rmSync(partialDir, { recursive: true });
  if (actual === sha256) return file;
  throw new HalabError('A download is damaged or was altered, so halab deleted it.', {
    reason: `${url}: the SHA-256 is ${actual}, but ${sha256} was expected.`,
    next: advice,
  });
}
