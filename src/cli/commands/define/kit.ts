import { type Command, InvalidArgumentError, Option } from 'commander';
import { flavours } from '../../../course/flavours.ts';
import { machineMemory } from '../../../lab/layout.ts';
import { providerNames } from '../../../lab/providers/names.ts';
import type { ExitCode } from '../../../util/errors.ts';

/** What a command's function is given besides its own arguments. */
export type Action = (...args: never[]) => Promise<ExitCode>;

/** Makes what commander calls of a command's function, which is only imported when it is called. */
export type Bind = (load: () => Promise<Action>) => (...args: unknown[]) => Promise<void>;

export const json = (): Option => new Option('--json', 'print JSON for a script').default(false);

export const flavour = (description: string): Option =>
  new Option('--flavour <tool>', description).choices(flavours);

export const machineCount = (): Option =>
  new Option('--machines <count>', 'two or three machines')
    .choices(['2', '3'])
    .argParser((text): 2 | 3 => {
      if (text === '2') return 2;
      if (text === '3') return 3;
      throw new InvalidArgumentError('Allowed choices are 2, 3.');
    });

export function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    throw new InvalidArgumentError('It must be a whole number above 0.');
  return value;
}

/** No lesson was ever played with less than "small", so a lesson that says nothing of memory may count on that much. */
function memoryOfMachine(text: string): number {
  const { small } = machineMemory;
  const value = text === 'small' ? small : Number(text);
  if (!Number.isInteger(value) || value < small)
    throw new InvalidArgumentError(`It must be "small", or a number of MiB from ${small} up.`);
  return value;
}

export const memory = (): Option =>
  new Option(
    '--memory <MiB>',
    `memory of each machine; "small" is ${machineMemory.small}, for a computer that has little`,
  ).argParser(memoryOfMachine);

export function port(text: string): number {
  const value = wholeNumber(text);
  if (value > 65_535) throw new InvalidArgumentError('No port is above 65535.');
  return value;
}

/** "2/3" as the second of three parts. */
export function shard(text: string): { readonly index: number; readonly count: number } {
  const [, index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw new InvalidArgumentError('It must be such as 1/2 or 2/2.');
  return { index, count };
}

/** The command that some words name, one below the other; undefined when there is none. */
export const commandCalled = (program: Command, words: readonly string[]): Command | undefined =>
  words.reduce<Command | undefined>(
    (at, word) => at?.commands.find((one) => one.name() === word),
    program,
  );

export const provider = (): Option =>
  new Option('--provider <name>', 'where the machines run').choices(providerNames);

export const boxSource = (): Option =>
  new Option(
    '--box <source>',
    'make them from a box that was built elsewhere: a file, a URL, or where "halab box serve" runs (ADDRESS or NAME:PORT)',
  );
