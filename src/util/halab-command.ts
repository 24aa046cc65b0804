/** The lab that a command uses when it has no `--lab` option. */
export const DEFAULT_LAB_NAME = 'default';

let isStartedByNpm = false;

/**
 * Records whether the user starts halab with `npm start` and has no `halab` on the PATH. This is a
 * property of the process, and the CLI sets it at startup.
 */
export function setStartedByNpm(value: boolean): void {
  isStartedByNpm = value;
}

/**
 * Formats a halab command line that the user can paste into a shell, such as
 * `halab --lab classic up` or `npm start -- up`.
 * @param labName The lab that the command applies to, or null if it applies to no particular lab.
 * @param args The subcommand and its arguments, already quoted. Empty for the guided course.
 */
export function halabCommand(labName: string | null, args = ''): string {
  const labOption = labName === null || labName === DEFAULT_LAB_NAME ? '' : `--lab ${labName}`;
  const rest = `${labOption} ${args}`.trim();
  if (rest === '') return isStartedByNpm ? 'npm start' : 'halab';
  return `${isStartedByNpm ? 'npm start --' : 'halab'} ${rest}`;
}
