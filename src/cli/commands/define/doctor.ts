import { type Command, Option } from 'commander';
import { providerNames } from '../../../lab/state/provider-names.ts';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab doctor` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('doctor')
    .description("check the host's requirements and diagnose the lab")
    .option('--fix', 'install missing requirements', false)
    .addOption(
      new Option(
        '--provider <name>',
        "provider whose requirements are checked (default: the lab's provider, or this host's default provider)",
      ).choices(providerNames),
    )
    .addOption(jsonOption())
    .action(bind(async () => (await import('../doctor.ts')).runDoctorCommand));
}
