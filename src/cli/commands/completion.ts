import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../util/paths.ts';
import type { GlobalOptions } from '../context.ts';

/**
 * Prints the completion script for a shell. The script runs `halab --complete` on each Tab press.
 */
export async function runCompletionCommand(_global: GlobalOptions, shell: string): Promise<void> {
  process.stdout.write(readFileSync(join(packageRoot, 'completion', `halab.${shell}`), 'utf8'));
}
