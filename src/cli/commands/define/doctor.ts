import { type Command, Option } from 'commander';
import { providerNames } from '../../../lab/providers/names.ts';
import { type Bind, json } from './kit.ts';

/** What "halab doctor" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('doctor')
    .description('what this computer has and lacks for a lab')
    .option('--fix', 'install what is missing', false)
    .addOption(
      new Option(
        '--provider <name>',
        "where the machines are to run; as the lab's, or as is usual, unless given",
      ).choices(providerNames),
    )
    .addOption(json())
    .action(bind(async () => (await import('../doctor.ts')).doctor));
}
