import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab drill` to the command-line parser, with its arguments, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('drill')
    .argument('[drill]', 'drill to run (default: the next drill of the lesson)')
    .description('run a failure drill and measure how the cluster recovers')
    .option('--lesson <lesson>', 'lesson that contains the drill (default: the current lesson)')
    .option('--timeline <file>', 'write a timeline of the outage to an SVG file')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../drill.ts')).runDrillCommand));
}
