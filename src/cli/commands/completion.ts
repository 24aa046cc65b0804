import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ExitCode } from '../../util/errors.ts';
import { packageRoot } from '../../util/paths.ts';
import type { GlobalOptions } from './context.ts';

/** Prints what lets a shell complete halab's words: it asks complete.ts at each Tab. */
export async function completion(_global: GlobalOptions, shell: string): Promise<ExitCode> {
  process.stdout.write(readFileSync(join(packageRoot, 'completion', `halab.${shell}`), 'utf8'));
  return ExitCode.success;
}
