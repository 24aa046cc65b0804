import { loadShellScript } from '../util/shell-script.ts';

/**
 * Loads a shell script from `checks/scripts` and returns it without comments or blank lines, ready
 * to run on a VM. The returned text is also the key under which halab stores the script's output,
 * including in recorded test fixtures. Removing the comments keeps that key the same when someone
 * edits a comment.
 */
export const loadScriptCommand = (name: string, variables: Record<string, string> = {}): string =>
  loadShellScript(`checks/scripts/${name}`, variables)
    .replaceAll(/^(#.*)?\n/gm, '')
    .trimEnd();
