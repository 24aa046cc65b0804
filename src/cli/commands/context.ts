import { whatStands } from '../../app/session/standing.ts';
import { assertLabName, type Lab } from '../../lab/lab.ts';
import { styleOf, wrap } from '../terminal/style.ts';
import { typeable } from '../terminal/which-lab.ts';

/** Options that every command takes. */
export interface GlobalOptions {
  readonly lab: string;
  /** Whether the lab was named, also when that is the one that is meant without a name. */
  readonly labNamed: boolean;
  readonly yes: boolean;
  readonly verbose: boolean;
}

/** The lab's name from the options. @throws HalabError (exit 2) when it cannot be one. */
export function labName({ lab }: GlobalOptions): string {
  assertLabName(lab);
  return lab;
}

/** Writes a line to standard output, for a person. */
export const say = (text: string): void => {
  process.stdout.write(`${typeable(text)}\n`);
};

/** Writes a line to standard error: what is worth knowing beside what was asked for. */
export const sayAside = (text: string): void => {
  process.stderr.write(`${wrap(typeable(text), styleOf(process.stderr).width)}\n`);
};

/** Says aside what is broken or half done in a lab. Asks no machine. */
export function sayWhatStands({ record }: Lab): void {
  for (const sentence of whatStands(record, new Date())) sayAside(sentence);
}

/** Prints a value as JSON for a script. */
export const sayJson = (value: unknown): void => {
  process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
};

/** Whether somebody sits at a terminal and can be asked. */
export const canAsk = (): boolean => process.stdin.isTTY === true && process.stdout.isTTY === true;
