import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from './paths.ts';
import { shellQuote } from './quote.ts';

/**
 * Reads a shell script that ships with halab and prepends its inputs as quoted shell variables.
 * The result is meant for `sh -c` or standard input, so the script's shebang line is dropped.
 * @param path The script's path relative to `src/`, such as `cluster/scripts/collect.sh`.
 * @param variables Values by shell variable name.
 */
export function loadShellScript(
  path: string,
  variables: Readonly<Record<string, string | number>> = {},
): string {
  const body = readFileSync(join(packageRoot, 'src', path), 'utf8').replace(/^#!.*\n/, '');
  const assignments = Object.entries(variables).map(
    ([name, value]) => `${name}=${shellQuote(String(value))}\n`,
  );
  return assignments.join('') + body;
}
