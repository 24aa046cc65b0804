import { Argument, type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Bind } from './bind.ts';
import { jsonOption, parsePositiveInteger, shardOption } from './options.ts';

const MAX_REPEAT = 100;

function parseRepeat(text: string): number {
  const count = parsePositiveInteger(text);
  if (count > MAX_REPEAT)
    throw new InvalidArgumentError(`The value must be at most ${MAX_REPEAT}.`);
  return count;
}

const fileArgument = () =>
  new Argument('<file>', 'scenario file, or the name of a built-in scenario');
const rebuildOption = () =>
  new Option('--rebuild', 'repeat the set-up even if it is cached').default(false);

/** Adds the commands that test the user's own cluster. */
export function defineScenarioCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Test your own cluster:');
  const scenario = program
    .command('scenario')
    .description('test a cluster against a plan of faults');
  scenario
    .command('new')
    .argument('<file>', 'YAML file to create')
    .description('create a scenario for a keepalived pair, as a starting point')
    .action(bind(async () => (await import('../scenario.ts')).runScenarioNewCommand));
  scenario
    .command('lint')
    .addArgument(fileArgument())
    .description('report errors with line and column numbers, or list the trials')
    .action(bind(async () => (await import('../scenario.ts')).runScenarioLintCommand));
  scenario
    .command('up')
    .addArgument(fileArgument())
    .description('start the cluster in the lab "playground", and leave it running')
    .addOption(rebuildOption())
    .action(bind(async () => (await import('../scenario.ts')).runScenarioUpCommand));
  scenario
    .command('run')
    .addArgument(fileArgument())
    .description('run the trials in the lab "scenario", and write the reports')
    .addOption(
      new Option('--trial <ids>', 'trials to run, separated by commas; * stands for any text')
        .default([] as string[], 'all')
        .argParser((text, previous: string[]) => [...previous, ...text.split(',')]),
    )
    .addOption(
      new Option('--quick', 'run only the six trials that find the most').conflicts('trial'),
    )
    .option('--repeat <count>', 'number of runs of each trial', parseRepeat, 1)
    .addOption(shardOption('trials'))
    .option('--output <directory>', 'directory for the reports (default: halab-results/NAME)')
    .option('--no-keep', 'do not keep the VMs of failed trials')
    .addOption(rebuildOption())
    .addOption(jsonOption())
    .action(bind(async () => (await import('../scenario.ts')).runScenarioRunCommand));
  scenario
    .command('schema')
    .description('print the JSON Schema of a scenario file')
    .action(bind(async () => (await import('../scenario.ts')).runScenarioSchemaCommand));
  program
    .command('ssh-config')
    .description("print an SSH configuration for a lab's VMs")
    .option('--ansible', 'print an Ansible inventory in YAML instead', false)
    .action(bind(async () => (await import('../ssh-config.ts')).runSshConfigCommand));
}
