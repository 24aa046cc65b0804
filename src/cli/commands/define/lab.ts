import { type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Bind } from './bind.ts';
import {
  acceleratorOption,
  boxOption,
  flavourOption,
  jsonOption,
  machinesOption,
  memoryOption,
  parsePort,
  parsePositiveInteger,
} from './options.ts';

const MAX_DURATION_SECONDS = 86_400;

/**
 * Parses a duration option as a whole number of seconds, from 1 to 86400 (one day). An upper limit
 * is needed because `setTimeout` overflows at about 25 days and then fires immediately.
 */
function parseSeconds(text: string): number {
  const value = parsePositiveInteger(text);
  if (value > MAX_DURATION_SECONDS)
    throw new InvalidArgumentError(
      `The duration must be at most ${MAX_DURATION_SECONDS} seconds (one day).`,
    );
  return value;
}

/** Adds the commands that manage a lab. */
export function defineLabCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Manage the lab:');
  program
    .command('demo')
    .description('watch a failover on a small, temporary cluster')
    .action(bind(async () => (await import('../demo.ts')).runDemoCommand));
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
    .addOption(boxOption())
    .option('--sha256 <hash>', 'expected SHA-256 checksum of the box given with --box')
    .addOption(memoryOption())
    .option('--cpus <count>', 'number of CPUs of each VM', parsePositiveInteger)
    .addOption(acceleratorOption())
    .addOption(jsonOption())
    .action(bind(async () => (await import('../up.ts')).runUpCommand));
  program
    .command('down')
    .description('shut down the VMs, keeping their disks and your progress')
    .action(bind(async () => (await import('../down.ts')).runDownCommand));
  program
    .command('destroy')
    .description('delete the lab, including its VMs, disks and progress')
    .option('--all', 'delete all labs', false)
    .action(bind(async () => (await import('../destroy.ts')).runDestroyCommand));
  program
    .command('status')
    .description('show the VMs, the current lesson and disk usage')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../status.ts')).runStatusCommand));
  program
    .command('shell')
    .argument('<machine>', 'the name of the VM, as `halab status` lists it')
    .argument(
      '[command...]',
      'command to run instead of a shell (after --); to use pipes or redirections, quote the whole command',
    )
    .description('open a shell on a VM, or run a command on it')
    .action(bind(async () => (await import('../shell.ts')).runShellCommand));
  program
    .command('vagrant')
    .argument(
      '<command...>',
      'one of status, ssh, ssh-config, halt, up, provision and destroy, with its arguments',
    )
    .allowUnknownOption()
    .description("run a Vagrant command on the lab's VMs")
    .action(bind(async () => (await import('../vagrant.ts')).runVagrantCommand));
  program
    .command('watch')
    .description('show a live, full-screen view of the lab')
    .option('--once', 'print the current state once and exit', false)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../watch.ts')).runWatchCommand));
  program
    .command('desk')
    .description('open the web UI: lessons, terminals and a live cluster view')
    .option('--port <number>', 'port to listen on (default: any free port)', parsePort)
    .option(
      '--listen <address>',
      'listen on ADDRESS or ADDRESS:PORT, so that other hosts can connect over HTTPS (default: only this host can connect)',
    )
    .option('--no-open', 'print the URL without opening a browser')
    .action(bind(async () => (await import('../desk.ts')).runDeskCommand));
}

/** Adds the commands that inject faults and restore the VMs. */
export function defineFaultCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Inject faults and recover:');
  program
    .command('drill')
    .argument('[drill]', 'drill to run (default: the next drill of the lesson)')
    .description('run a failure drill and measure how the cluster recovers')
    .option('--lesson <lesson>', 'lesson that contains the drill (default: the current lesson)')
    .option('--timeline <file>', 'write a timeline of the outage to an SVG file')
    .option('--later', 'put off a drill that comes before the next task')
    .option('--inspect', 'save your work, and restore the state in which a cold start failed')
    .option('--return', 'end the inspection, and restore your work')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../drill.ts')).runDrillCommand));
  program
    .command('fault')
    .argument('[kind]', 'kind of fault to inject; omit it to list all kinds')
    .argument('[machine]', 'machine to target (default: the active node)')
    .description('inject a fault into the cluster manually, or undo a fault')
    .option('--undo', 'undo the fault, or all faults if no kind is given', false)
    .option(
      '--for <seconds>',
      'undo the fault automatically after this time (at most one day)',
      parseSeconds,
    )
    .option('--unit <name>', 'systemd unit of the service to stop, kill or freeze')
    .option('--process <name>', 'process name of the service to kill or freeze, if it has no unit')
    .option('--link <name>', 'interface or network that a network fault acts on (default: all)')
    .option('--port <number>', 'port to block')
    .option('--path <directory>', 'directory on the disk to fill or fail')
    .option('--no-watch', "return immediately instead of waiting for the fault's expected effect")
    .addOption(
      new Option('--after <seconds>', 'wait this long before undoing the fault')
        .argParser(parseSeconds)
        .hideHelp(),
    )
    .addOption(jsonOption())
    .action(bind(async () => (await import('../fault.ts')).runFaultCommand));
  program
    .command('reset')
    .argument(
      '[lesson]',
      'lesson name, or its number in "halab lessons" (default: the current lesson)',
    )
    .description('put the VMs at the start of a lesson, to retry it or to skip ahead')
    .option(
      '--forget-later',
      'also clear your progress in later lessons that depend on this lesson',
      false,
    )
    .addOption(
      flavourOption(
        'cluster tool to use if halab has to solve earlier lessons to set up this one',
      ).default('crmsh'),
    )
    .action(bind(async () => (await import('../reset.ts')).runResetCommand));
  defineCheckpointCommand(program, bind);
}

function defineCheckpointCommand(program: Command, bind: Bind): void {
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
