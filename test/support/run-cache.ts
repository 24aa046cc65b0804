import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';

/**
 * Returns the path under which all test files of a run store the result for a key, or null outside
 * of Vitest. setup.ts links the shared directory into HOME.
 */
export function getRunCachePath(key: unknown): string | null {
  const shared = join(process.env.HOME ?? '', 'shared');
  if (process.env.VITEST === undefined || !existsSync(shared)) return null;
  mkdirSync(join(shared, 'results'), { recursive: true });
  return join(shared, 'results', createHash('sha256').update(JSON.stringify(key)).digest('hex'));
}

/**
 * Returns the result that any test file of this run has computed for the key, or else computes it.
 * @param key Names the computation and all its inputs, in a form that JSON can represent.
 * @param compute Returns plain data, without functions or class instances.
 */
export function computeOnce<T>(key: unknown, compute: () => T): T {
  const path = getRunCachePath(key);
  if (path === null) return compute();
  if (existsSync(path)) return deserialize(readFileSync(path));
  const result = compute();
  // Another worker must never read a partial file.
  writeFileSync(`${path}.${process.pid}`, serialize(result));
  renameSync(`${path}.${process.pid}`, path);
  return result;
}
