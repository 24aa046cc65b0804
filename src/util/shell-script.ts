import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from './paths.ts';
import { shellQuote } from './quote.ts';

/**
 * Reads a shell script that ships with halab, and returns its text with a line such as
 * `name='value'` added at the top for each variable. The script's shebang line is removed, because
 * the result is passed to `sh -c` or to a shell's standard input.
 * @param path The script's path relative to `src/`, such as `cluster/scripts/collect.sh`.
 * @param variables Maps each shell variable name to its value.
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
