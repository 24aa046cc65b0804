import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HalabError } from './errors.ts';

/**
 * Creates a temporary directory named `halab-PURPOSE-…`. The caller must remove it.
 * @throws HalabError if the directory cannot be created.
 */
export function makeTempDir(purpose: string): string {
  try {
    return mkdtempSync(join(tmpdir(), `halab-${purpose}-`));
  } catch (error) {
    throw new HalabError(`Cannot create a temporary directory in ${tmpdir()}.`, {
      reason: (error as Error).message,
      next: 'Set TMPDIR to a directory that you can write to, then run the command again.',
      cause: error,
    });
  }
}
