import { describeActiveFaults } from '../app/lab/active-faults.ts';
import { assertValidLabName, type Lab } from '../lab/state/lab.ts';
import { renderText } from './terminal/render/text.ts';
import { detectStyle } from './terminal/style.ts';

/** Options that every command accepts. */
export interface GlobalOptions {
  readonly lab: string;
  /** True if `--lab` was given explicitly, even as `--lab default`. */
  readonly isLabExplicit: boolean;
  readonly yes: boolean;
  readonly verbose: boolean;
}

/**
 * Returns the value of `--lab`.
 * @throws HalabError (exit 2) if the value is not a valid lab name.
 */
export function getLabName({ lab }: GlobalOptions): string {
  assertValidLabName(lab);
  return lab;
}

/** Prints text to stdout as it is, and appends a newline. Use `printText` for prose. */
export const print = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

/** Prints prose to stdout, wrapped to the terminal width. */
export const printText = (text: string): void => print(renderText(text));

/**
 * Prints a notice to stderr, wrapped to the terminal width. Notices go to stderr so that stdout
 * contains only the command's result.
 */
export const printNotice = (text: string): void => {
  process.stderr.write(`${renderText(text, detectStyle(process.stderr))}\n`);
};

/**
 * Prints a reminder to stderr for each injected fault that is still active, and for each lab
 * operation that has not finished. This function reads only the lab's saved state and does not
 * contact the VMs.
 */
export function printActiveFaults({ state }: Lab): void {
  for (const message of describeActiveFaults(state, new Date())) printNotice(message);
}

/** Prints a value to stdout as indented JSON, for `--json`. */
export const printJson = (value: unknown): void => {
  process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
};
