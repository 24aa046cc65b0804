import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes an executable shell script that replaces a real command when `dir` is on the PATH. */
export function writeFakeExecutable(dir: string, name: string, body: string, shell = 'bash'): void {
  const file = join(dir, name);
  writeFileSync(file, `#!/bin/${shell}\n${body}\n`);
  chmodSync(file, 0o755);
}
