import type { Command } from 'commander';
import { type Bind, jsonOption } from './shared.ts';

/**
 * Adds `halab checkpoint` to the command-line parser, with its subcommands, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  const checkpoint = program
    .command('checkpoint')
    .description('save and restore snapshots of all VMs');
  checkpoint
    .command('save')
    .argument('<name>', 'name of the new checkpoint')
    .description('save a snapshot of all VMs as a checkpoint')
    .action(bind(async () => (await import('../checkpoint.ts')).runCheckpointSaveCommand));
  checkpoint
    .command('list')
    .description("list the lab's checkpoints")
    .addOption(jsonOption())
    .action(bind(async () => (await import('../checkpoint.ts')).runCheckpointListCommand));
  checkpoint
    .command('restore')
    .argument('<checkpoint>', 'checkpoint to restore')
    .description('restore all VMs from a checkpoint; course progress is not changed')
    .action(bind(async () => (await import('../checkpoint.ts')).runCheckpointRestoreCommand));
  checkpoint
    .command('delete')
    .argument('<checkpoint>', 'checkpoint to delete')
    .description('delete a checkpoint')
    .action(bind(async () => (await import('../checkpoint.ts')).runCheckpointDeleteCommand));
}
