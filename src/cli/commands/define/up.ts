import type { Command } from 'commander';
import {
  acceleratorOption,
  type Bind,
  boxOption,
  jsonOption,
  machinesOption,
  memoryOption,
  parsePositiveInteger,
  providerOption,
} from './shared.ts';

/**
 * Adds `halab up` to the command-line parser, with its options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('up')
    .description('create or start the VMs; also resumes an interrupted "halab up"')
    .option(
      '--course <course>',
      'course for a new lab: a name from "halab courses", ./DIRECTORY or FILE.tar.gz',
    )
    .option(
      '--at <lesson>',
      'create the lab at the start of this lesson (a name or number), and skip the lessons that it builds on',
    )
    .addOption(machinesOption())
    .addOption(providerOption())
    .addOption(boxOption())
    .option('--sha256 <hash>', 'expected SHA-256 checksum of the box given with --box')
    .addOption(memoryOption())
    .option('--cpus <count>', 'number of CPUs of each VM', parsePositiveInteger)
    .addOption(acceleratorOption())
    .addOption(jsonOption())
    .action(bind(async () => (await import('../up.ts')).runUpCommand));
}
