import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab checkpoint" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  const checkpoint = program
    .command('checkpoint')
    .description('snapshots of all machines, to come back to');
  checkpoint
    .command('save')
    .argument('<name>', 'what to call it')
    .description('save all machines as they are now')
    .action(bind(async () => (await import('../checkpoint.ts')).checkpointSave));
  checkpoint
    .command('list')
    .description('the checkpoints that there are')
    .addOption(json())
    .action(bind(async () => (await import('../checkpoint.ts')).checkpointList));
  checkpoint
    .command('restore')
    .argument('<checkpoint>', 'which checkpoint')
    .description('bring all machines back to a checkpoint; progress stays as it is')
    .action(bind(async () => (await import('../checkpoint.ts')).checkpointRestore));
  checkpoint
    .command('delete')
    .argument('<checkpoint>', 'which checkpoint')
    .description('delete a checkpoint')
    .action(bind(async () => (await import('../checkpoint.ts')).checkpointDelete));
}
