import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '../../util/durable-file.ts';
import { makeDir } from '../../util/paths.ts';
import { tryReadText } from '../../util/read-file.ts';

/**
 * Creates the directory in which `halab doctor` caches the results of slow host checks, and returns
 * its path. Returns null if it cannot be created or is not writable.
 */
export function ensureCacheDir(dataDir: string): string | null {
  const dir = join(dataDir, 'doctor');
  try {
    makeDir(dir);
    accessSync(dir, constants.W_OK);
    return dir;
  } catch {
    return null;
  }
}

/**
 * Calls the `test` function, unless the cache shows that the test has already succeeded with the
 * same `key`. Only success is cached, so a failure or timeout is retried next time.
 * @param name The name of the cache file.
 * @param key A string that contains everything that the result depends on, such as version numbers.
 * @returns Null on success, otherwise the problem that `test` returned.
 */
export async function runUnlessCachedSuccess<T>(
  dataDir: string,
  name: string,
  key: string,
  test: () => Promise<T | null>,
): Promise<T | null> {
  const dir = ensureCacheDir(dataDir);
  const file = dir === null ? null : join(dir, name);
  if (file !== null && tryReadText(file) === key) return null;
  const problem = await test();
  if (problem === null && file !== null) writeFileDurably(file, key);
  return problem;
}
