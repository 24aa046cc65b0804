import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HalabError } from './errors.ts';

/** Makes a new folder for temporary files; who asks for it removes it. @throws HalabError when none can be made. */
export function makeScratch(purpose: string): string {
  try {
    return mkdtempSync(join(tmpdir(), `halab-${purpose}-`));
  } catch (error) {
    throw new HalabError(`halab cannot keep temporary files in ${tmpdir()}.`, {
      reason: (error as Error).message,
      next: 'Name a folder that you can write to: TMPDIR=FOLDER halab …',
      cause: error,
    });
  }
}
