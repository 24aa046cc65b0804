import type { Command } from 'commander';
import { type Bind, boxSource, json, machineCount, memory, provider, wholeNumber } from './kit.ts';

/** What "halab up" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('up')
    .description('bring the machines up, from whatever state they are in')
    .option(
      '--course <course>',
      'what is learned in a new lab: a name of halab courses, or ./FOLDER or FILE.tar.gz',
    )
    .addOption(machineCount())
    .addOption(provider())
    .addOption(boxSource())
    .option('--sha256 <hash>', 'what the SHA-256 of that box must be')
    .addOption(memory())
    .option('--cpus <count>', 'CPUs of each machine', wholeNumber)
    .addOption(json())
    .action(bind(async () => (await import('../up.ts')).up));
}
