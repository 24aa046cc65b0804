import { type Command, Option } from 'commander';
import { levels } from '../../../course/load/incidents/levels.ts';
import { type Bind, jsonOption, parsePositiveInteger } from './shared.ts';

/** Adds `halab incident` to the command-line parser, with its subcommands, options and help. */
export function defineCommand(program: Command, bind: Bind): void {
  const incident = program
    .command('incident')
    .description('find and repair the hidden fault of a broken cluster');
  incident
    .command('list')
    .description('list the tickets, and how many of their causes you have found')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentListCommand));
  incident
    .command('start')
    .description('break a cluster in a separate lab, and show the ticket')
    .argument('[name]', 'a name from "halab incident list" (default: any unsolved incident)')
    .addOption(new Option('--level <level>', 'select only incidents of a level').choices(levels))
    .option('--seed <number>', 'select the same cause, node and values again', parsePositiveInteger)
    .option('--course <course>', 'select only incidents of a course from "halab courses"')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentStartCommand));
  incident
    .command('show')
    .description('show the ticket again, or the debrief of a finished incident')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentShowCommand));
  incident
    .command('hint')
    .description('show the next of three hints')
    .action(bind(async () => (await import('../incident.ts')).runIncidentHintCommand));
  incident
    .command('check')
    .description('grade your repair, which includes failover tests')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentCheckCommand));
  incident
    .command('give-up')
    .description('end the incident and show its cause')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../incident.ts')).runIncidentGiveUpCommand));
}
