import { type Command, InvalidArgumentError, Option } from 'commander';
import { type Bind, json, wholeNumber } from './kit.ts';

const day = 86_400;

/** With a limit: a timer of Node's that is set to 25 days or more fires at once. */
function seconds(text: string): number {
  const value = wholeNumber(text);
  if (value > day) throw new InvalidArgumentError(`It may be a day at most: ${day}.`);
  return value;
}

/** What "halab fault" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('fault')
    .argument('[kind]', 'what to break; without one, all kinds are listed')
    .argument('[machine]', 'where; the node that runs the most if none is named')
    .description('break something, for free play')
    .option('--undo', 'undo it; all faults if no kind is named', false)
    .option('--for <seconds>', 'undo it by itself after that time, a day at most', seconds)
    .option('--unit <name>', 'the service of stop-service')
    .option('--no-watch', 'do not look on until what it announces has come true')
    .addOption(new Option('--after <seconds>', 'wait before undoing').argParser(seconds).hideHelp())
    .addOption(json())
    .action(bind(async () => (await import('../fault.ts')).fault));
}
