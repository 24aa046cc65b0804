import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * Adds `halab install-cli` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('install-cli')
    .description('install the `halab` command on your PATH')
    .option('--remove', 'uninstall the command instead', false)
    .action(bind(async () => (await import('../install-cli.ts')).runInstallCliCommand));
}
