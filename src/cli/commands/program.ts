import { resolve } from 'node:path';
import { Command, CommanderError, Help } from 'commander';
import { ExitCode, fileSystemError, HalabError, usageError } from '../../util/errors.ts';
import { nameLab, tellByNpm } from '../terminal/which-lab.ts';
import type { GlobalOptions } from './context.ts';
import { wasInterrupted } from './ctrl-c.ts';
import { commandNames, type Definition, definitionsFor, groupOf } from './define/index.ts';
import type { Action } from './define/kit.ts';

/** Runs a command's function, which is only imported then, with the options of all commands and its own arguments. */
type Perform = (
  load: () => Promise<Action>,
  global: GlobalOptions,
  own: readonly unknown[],
) => Promise<void>;

/**
 * Parses the command line and runs the command that it names. Commands are imported when they are
 * called, so that each starts as fast as it can.
 * @returns the exit code.
 */
export async function runCommandLine(argv: readonly string[], version: string): Promise<ExitCode> {
  let exitCode: ExitCode = ExitCode.success;
  const definitions = await definitionsFor(argv.slice(2));
  const program = commandTree(version, definitions, async (load, global, own) => {
    const { brokenLabs } = await import('../../lab/lab.ts');
    if (brokenLabs().length > 0) {
      const { rescueRecords } = await import('../../lab/rescue.ts');
      for (const note of rescueRecords()) process.stderr.write(`${note}\n`);
    }
    const action = (await load()) as unknown as (...all: unknown[]) => Promise<ExitCode>;
    exitCode = await action(global, ...own);
  });
  try {
    // Absolute at once, for every halab that this one starts, too: they work in folders of their own.
    if (process.env.HALAB_HOME) process.env.HALAB_HOME = resolve(process.env.HALAB_HOME);
    await program.parseAsync([...argv]);
    // What was not done or not found after Ctrl-C says nothing of the lab.
    return exitCode !== ExitCode.success && wasInterrupted() ? ExitCode.interrupted : exitCode;
  } catch (thrown) {
    if (thrown instanceof CommanderError) {
      return thrown.exitCode === 0 ? ExitCode.success : ExitCode.usage;
    }
    const { Interrupted } = await import('../terminal/prompt.ts');
    if (thrown instanceof Interrupted) return ExitCode.interrupted;
    const { renderError } = await import('../terminal/render.ts');
    const error = fileSystemError(thrown) ?? thrown;
    const known = error instanceof HalabError;
    process.stderr.write(
      `${renderError(error, { verbose: program.opts<{ verbose: boolean }>().verbose })}\n`,
    );
    if (wasInterrupted()) return ExitCode.interrupted;
    return known ? error.exitCode : ExitCode.error;
  }
}

/** The program with those commands, their arguments and options; what a command does is left to `perform`. */
export function commandTree(
  version: string,
  definitions: readonly Definition[],
  perform: Perform,
): Command {
  const program = new Command('halab')
    .description(
      'A lab of real virtual machines in which to learn Linux high availability.\nWithout a command: the guided course, from where you were.',
    )
    .version(version, '-V, --version')
    .option('--lab <name>', 'which lab', oneLab(), 'default')
    .option('--yes', 'answer the questions of the set-up with yes', false)
    .option('--verbose', 'show the stack of an error', false)
    // What is wrong is told by who catches it: see tellWrongUse.
    .configureOutput({ outputError: () => {} })
    .configureHelp({
      sortSubcommands: false,
      showGlobalOptions: true,
      // Nearly all have options, and what they do needs the room.
      subcommandTerm: (command) => new Help().subcommandTerm(command).replace(' [options]', ''),
      // That it is off goes without saying.
      optionDescription: (option) =>
        new Help().optionDescription(option).replace(' (default: false)', ''),
    });

  const bind =
    (load: () => Promise<Action>) =>
    // Commander hands over the arguments, then the options, then the command.
    (...args: unknown[]): Promise<void> =>
      perform(
        load,
        { ...program.opts(), labNamed: program.getOptionValueSource('lab') === 'cli' },
        args.slice(0, -1),
      );

  program.hook('preAction', async (_, command) => {
    nameLab(program.opts<{ lab: string }>().lab);
    if (process.env.npm_lifecycle_event === 'start' && process.env.npm_package_name === 'halab')
      tellByNpm(!(await import('./own-command.ts')).isCommandKnown());
    await refuseExcess(command);
  });
  // For the whole tree: the refusal is halab's own, which tells a lab's name from another word.
  program.allowExcessArguments().action(async () => {
    await bind(async () => (await import('./guide.ts')).guide)(null);
  });
  for (const { define } of definitions) define(program, bind);
  for (const command of program.commands) command.helpGroup(groupOf(command.name()));
  tellWrongUse(program);
  return program;
}

/** Has a command, and those below it, throw wrong use as halab's own errors are thrown, with the command's own help to turn to. */
function tellWrongUse(command: Command, words = command.name()): void {
  command.exitOverride((error) => {
    // The help was shown: it was asked for, or a command below this one is still to be named.
    if (error.exitCode === 0 || error.code === 'commander.help') throw error;
    // "error: unknown option '--froce'\n(Did you mean --force?)"
    const [what = '', guess = ''] = error.message.replace(/^error: /, '').split('\n');
    const sentence = `${what.charAt(0).toUpperCase()}${what.slice(1).replace(/\.?$/, '.')}`;
    throw usageError(`${sentence} ${guess.replace(/^\((.*)\)$/, '$1')}`.trim(), `${words} --help`);
  });
  for (const one of command.commands) tellWrongUse(one, `${words} ${one.name()}`);
}

/** Takes a lab's name, and refuses a second one: of two, the one that is meant cannot be known. */
function oneLab(): (name: string) => string {
  let named: string | null = null;
  return (name) => {
    if (named !== null && named !== name)
      throw usageError(`Two labs are named: "${named}" and "${name}".`, 'Name one: --lab NAME');
    named = name;
    return name;
  };
}

/**
 * Refuses words that a command has no use for, before it does anything: who types one has something else in mind,
 * as with `halab destroy other`, which is not about the lab "other".
 */
async function refuseExcess(command: Command): Promise<void> {
  const { registeredArguments: wanted, args } = command;
  const [excess] = wanted.at(-1)?.variadic === true ? [] : args.slice(wanted.length);
  if (excess === undefined) return;
  const words = [];
  for (let at: Command | null = command; at !== null; at = at.parent) words.unshift(at.name());
  if (words.length === 1) {
    const { noSuch } = await import('../../course/suggest.ts');
    throw usageError(
      noSuch(`There is no command "${excess}"`, excess, commandNames),
      'halab --help lists the commands',
    );
  }
  const { isLabName, labExists } = await import('../../lab/lab.ts');
  throw usageError(
    `"${words.join(' ')}" has no use for the word "${excess}". Nothing was done.`,
    isLabName(excess) && labExists(excess)
      ? `For the lab "${excess}": halab --lab ${[excess, ...words.slice(1)].join(' ')}`
      : `What it takes: ${words.join(' ')} --help`,
  );
}
