import type { Command } from 'commander';
import { type Bind, json } from './kit.ts';

/** What "halab drill" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('drill')
    .argument('[drill]', 'which drill of the lesson; the next one if none is named')
    .description('break something on purpose, and measure how the cluster copes')
    .option('--lesson <lesson>', 'which lesson; the current one if none is named')
    .option('--timeline <file>', 'draw what the outage went to, as an SVG')
    .addOption(json())
    .action(bind(async () => (await import('../drill.ts')).drill));
}
