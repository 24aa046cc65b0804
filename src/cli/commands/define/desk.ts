import type { Command } from 'commander';
import { type Bind, parsePort } from './shared.ts';

/**
 * Adds `halab desk` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('desk')
    .description('open the web UI: lessons, terminals and a live cluster view')
    .option('--port <number>', 'port to listen on (default: any free port)', parsePort)
    .option(
      '--listen <address>',
      'listen on ADDRESS or ADDRESS:PORT, so that other hosts can connect over HTTPS (default: only this host can connect)',
    )
    .option('--no-open', 'print the URL without opening a browser')
    .action(bind(async () => (await import('../desk.ts')).runDeskCommand));
}
