import type { Command } from 'commander';
import type { Bind } from './shared.ts';

/**
 * Adds `halab report` to the command-line parser, with its arguments and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('report')
    .argument('[file]', 'archive to write (default: halab-report-LAB-TIME.tar.gz)')
    .description('collect logs and lab state into an archive, redacting secrets')
    .action(bind(async () => (await import('../report.ts')).runReportCommand));
}
