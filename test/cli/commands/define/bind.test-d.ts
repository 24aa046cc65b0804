// `npm run typecheck` checks this file. It never runs.
import { Command } from '@commander-js/extra-typings';
import type { Bind, Handler } from '../../../../src/cli/commands/define/bind.ts';

declare const bind: Bind;
declare const load: () => Promise<
  Handler<[task: string | undefined, options: { now: boolean; lesson?: string }]>
>;

new Command()
  .argument('[task]')
  .option('--now', '', false)
  .option('--lesson <lesson>')
  .action(bind(load));

new Command()
  .argument('[task]')
  .option('--immediately', '', false)
  .option('--lesson <lesson>')
  // @ts-expect-error A flag has another name.
  .action(bind(load));

new Command()
  .argument('[task]')
  .option('--now', '', false)
  .option('--unit <lesson>')
  // @ts-expect-error An optional option has another name.
  .action(bind(load));

new Command()
  .argument('[task]')
  .option('--now', '', false)
  // @ts-expect-error An optional option is missing.
  .action(bind(load));

new Command()
  .argument('[task]')
  .option('--now', '', false)
  .option('--lesson <lesson>')
  .option('--all')
  // @ts-expect-error The handler does not know an option.
  .action(bind(load));

new Command()
  .argument('[task]')
  .option('--now', '', false)
  .option('--lesson <lesson>', '', Number)
  // @ts-expect-error An option has another type.
  .action(bind(load));

new Command()
  .option('--now', '', false)
  .option('--lesson <lesson>')
  // @ts-expect-error An argument is missing.
  .action(bind(load));
