import { resolve } from 'node:path';
import {
  Command,
  CommanderError,
  type CommandUnknownOpts,
  Help,
} from '@commander-js/extra-typings';
import { ExitCode, explainFileSystemError, HalabError, usageError } from '../util/errors.ts';
import { DEFAULT_LAB_NAME, halabCommand, setStartedByNpm } from '../util/halab-command.ts';
import { readConfiguredScale } from '../util/host-speed.ts';
import { Interrupted } from '../util/interruption.ts';
import { formatShellCommand } from '../util/quote.ts';
import { defineAuthoringCommands } from './commands/define/authoring.ts';
import type { Bind, Handler } from './commands/define/bind.ts';
import { defineClassroomCommands } from './commands/define/classroom.ts';
import { defineHostCommands } from './commands/define/host.ts';
import { defineFaultCommands, defineLabCommands } from './commands/define/lab.ts';
import { defineScenarioCommands } from './commands/define/scenario.ts';
import { defineSkillCommands, defineStudyCommands } from './commands/define/study.ts';
import type { GlobalOptions } from './context.ts';
import { readHelpFile } from './help-topics.ts';
import { wasInterrupted } from './interrupt.ts';

/** Imports a command's implementation and calls it with the global options and its arguments. */
type Dispatch = (
  load: () => Promise<Handler>,
  global: GlobalOptions,
  commandArgs: readonly unknown[],
  isCourseCommand: boolean,
) => Promise<void>;

/** The commands that a lab for incidents refuses, because they could reveal or repair the cause. */
const COURSE_COMMANDS = [
  'learn',
  'lessons',
  'check',
  'hint',
  'solution',
  'drill',
  'reset',
  'walk-through',
  'detail',
  'flavour',
];

/**
 * Parses the command line, runs the command, prints any error, and returns the exit code. Each
 * command is imported only when it runs, to keep startup fast.
 */
export async function runCommandLine(argv: readonly string[], version: string): Promise<ExitCode> {
  let exitCode: ExitCode = ExitCode.success;
  const dispatch: Dispatch = async (load, global, commandArgs, isCourseCommand) => {
    // Reject an invalid value before the command changes anything.
    readConfiguredScale();
    if (isCourseCommand) {
      const { assertCourseLab } = await import('../app/lab/incident-lab.ts');
      assertCourseLab(global.lab);
    }
    const handler = await load();
    exitCode = (await handler(global, ...commandArgs)) ?? ExitCode.success;
  };
  const program = buildProgram(version, dispatch);
  try {
    // Make the path absolute now, because child halab processes run in other directories.
    if (process.env.HALAB_HOME) process.env.HALAB_HOME = resolve(process.env.HALAB_HOME);
    setStartedByNpm(await needsNpmStart());
    await program.parseAsync([...argv]);
    // A failure after Ctrl-C was probably caused by it and says nothing about the lab.
    return exitCode !== ExitCode.success && wasInterrupted() ? ExitCode.interrupted : exitCode;
  } catch (thrown) {
    if (thrown instanceof CommanderError) {
      return thrown.exitCode === 0 ? ExitCode.success : ExitCode.usage;
    }
    if (thrown instanceof Interrupted) return ExitCode.interrupted;
    const { renderError } = await import('./terminal/render/error.ts');
    const error = explainFileSystemError(thrown) ?? thrown;
    const isHalabError = error instanceof HalabError;
    process.stderr.write(`${renderError(error, { verbose: program.opts().verbose === true })}\n`);
    if (wasInterrupted()) return ExitCode.interrupted;
    return isHalabError ? error.exitCode : ExitCode.error;
  }
}

/**
 * Returns true if halab was started with `npm start` and no `halab` command is installed. Messages
 * must then suggest `npm start` instead of `halab`.
 */
async function needsNpmStart(): Promise<boolean> {
  const { npm_lifecycle_event: script, npm_package_name: packageName } = process.env;
  if (script !== 'start' || packageName !== 'halab') return false;
  const { isHalabCommandAvailable } = await import('../app/actions/cli-installation.ts');
  return !isHalabCommandAvailable();
}

/**
 * Builds halab's command-line parser (a commander program) from the command definitions. The parser
 * calls `dispatch` to run the command that the user selected.
 */
export function buildProgram(version: string, dispatch: Dispatch): CommandUnknownOpts {
  const program = new Command('halab')
    .description(
      'A hands-on course in Linux high availability, on local virtual machines.\nRun halab without a command to start or resume the guided course.',
    )
    .version(version, '-V, --version', 'print the version number')
    .option('--lab <name>', 'name of the lab to use', createLabOptionParser(), DEFAULT_LAB_NAME)
    .option('--yes', 'answer yes to set-up and confirmation prompts', false)
    .option('--verbose', 'print the stack trace of an error', false)
    // Errors are thrown and printed by runCommandLine. See convertUsageErrors.
    .configureOutput({ outputError: () => {} })
    .configureHelp({
      sortSubcommands: false,
      showGlobalOptions: true,
      // Almost every command has options, so omit the marker to leave room for the description.
      subcommandTerm: (command) => new Help().subcommandTerm(command).replace(' [options]', ''),
      // Flags are off by default, so the help does not need to say so.
      optionDescription: (option) =>
        new Help().optionDescription(option).replace(' (default: false)', ''),
    });

  const getGlobalOptions = (): GlobalOptions => ({
    ...program.opts(),
    isLabExplicit: program.getOptionValueSource('lab') === 'cli',
  });
  const bind: Bind =
    (load) =>
    // Commander passes the arguments, then the options, then the command itself.
    (...args: unknown[]): Promise<void> =>
      dispatch(
        // The type Bind has already compared the handler's parameters with the definition.
        load as () => Promise<Handler>,
        getGlobalOptions(),
        args.slice(0, -1),
        program.commands.some(
          (command) => command === args.at(-1) && COURSE_COMMANDS.includes(command.name()),
        ),
      );

  program.hook('preAction', (_, command) => rejectExcessArguments(command));
  // All commands inherit this setting. rejectExcessArguments gives a better error than commander,
  // because it recognises lab names.
  program
    .allowExcessArguments()
    .action(() =>
      dispatch(
        async () => (await import('./commands/guide.ts')).runGuideCommand,
        getGlobalOptions(),
        [],
        false,
      ),
    );
  program.helpInformation = () => readHelpFile('overview.txt');
  // `halab help all` lists the commands in this order.
  defineLabCommands(program, bind);
  defineStudyCommands(program, bind);
  defineSkillCommands(program, bind);
  defineClassroomCommands(program, bind);
  defineFaultCommands(program, bind);
  defineScenarioCommands(program, bind);
  defineHostCommands(program, bind);
  defineAuthoringCommands(program, bind);
  convertUsageErrors(program);
  return program;
}

/**
 * Configures a command and its subcommands to throw a HalabError when the command line is invalid.
 * The error tells the user to run the command with `--help`.
 */
function convertUsageErrors(command: CommandUnknownOpts, path: readonly string[] = []): void {
  command.exitOverride((error) => {
    // Commander has printed the help, either on request or because a subcommand is missing.
    if (error.exitCode === 0 || error.code === 'commander.help') throw error;
    // Example message: "error: unknown option '--froce'\n(Did you mean --force?)"
    const [problem = '', suggestion = ''] = error.message.replace(/^error: /, '').split('\n');
    const message = `${problem.charAt(0).toUpperCase()}${problem.slice(1).replace(/\.?$/, '.')}`;
    // `halab lesson` is for authors, but a learner may expect it to open a lesson.
    if (path.join() === 'lesson' && error.code === 'commander.unknownCommand' && suggestion === '')
      throw usageError(
        'The command "lesson" is for authors, and does not open a lesson.',
        `To open the lesson, run: ${halabCommand(null, formatShellCommand(['learn', ...command.args]))}`,
      );
    throw usageError(
      `${message} ${suggestion.replace(/^\((.*)\)$/, '$1')}`.trim(),
      halabCommand(null, [...path, '--help'].join(' ')),
    );
  });
  for (const subcommand of command.commands)
    convertUsageErrors(subcommand, [...path, subcommand.name()]);
}

/**
 * Creates the parser for the `--lab` option. The parser throws a usage error if `--lab` is given
 * twice with different names.
 */
function createLabOptionParser(): (name: string) => string {
  let firstName: string | null = null;
  return (name) => {
    if (firstName !== null && firstName !== name)
      throw usageError(
        `--lab was given twice, as "${firstName}" and "${name}".`,
        'Use the option --lab only once.',
      );
    firstName = name;
    return name;
  };
}

/**
 * Throws a usage error if a command was given more arguments than it accepts. Ignoring an extra
 * argument would be dangerous. For example, a user might type `halab destroy mylab` and forget
 * `--lab`. halab would then delete the default lab instead of "mylab".
 */
async function rejectExcessArguments(command: CommandUnknownOpts): Promise<void> {
  const { registeredArguments: declaredArgs, args } = command;
  const [extraArgument] =
    declaredArgs.at(-1)?.variadic === true ? [] : args.slice(declaredArgs.length);
  if (extraArgument === undefined) return;
  const commandPath = [];
  for (let current: CommandUnknownOpts | null = command; current !== null; current = current.parent)
    commandPath.unshift(current.name());
  if (commandPath.length === 1) {
    const { appendSuggestion } = await import('../course/model/suggest.ts');
    throw usageError(
      appendSuggestion(
        `There is no command "${extraArgument}"`,
        extraArgument,
        command.commands.map((child) => child.name()),
      ),
      `${halabCommand(null, 'help all')} lists the commands`,
    );
  }
  const { isLabName, labExists } = await import('../lab/state/lab.ts');
  throw usageError(
    `Unexpected argument "${extraArgument}" for "${commandPath.join(' ')}". Nothing was changed.`,
    isLabName(extraArgument) && labExists(extraArgument)
      ? `To use the lab "${extraArgument}": ${halabCommand(extraArgument, commandPath.slice(1).join(' '))}`
      : `For usage, run: ${halabCommand(null, `${commandPath.slice(1).join(' ')} --help`)}`,
  );
}
