import { Argument, type Command, Option } from '@commander-js/extra-typings';
import { archNames } from '../../../lab/state/arch.ts';
import { defaultBoxPort } from '../../../lab/state/layout.ts';
import { helpTopics } from '../../help-topics.ts';
import type { Bind } from './bind.ts';
import {
  acceleratorOption,
  jsonOption,
  machinesOption,
  memoryOption,
  parsePort,
  parsePositiveInteger,
} from './options.ts';

const boxCourseOption = () =>
  new Option(
    '--course <course>',
    'select the box with the add-ons of a course from "halab courses"',
  );

const archOption = () =>
  new Option(
    '--arch <architecture>',
    'CPU architecture of the box (default: that of this host)',
  ).choices(archNames);

const imagesHelp = 'image ids from "halab image list", or lesson names';

const completionHelp = `
\`halab install-cli\` sets up completion for fish, and for bash if the bash-completion package is
installed. To set it up by hand, run this once:
  bash  echo 'source <(halab completion bash)' >> ~/.bashrc
  zsh   echo 'source <(halab completion zsh)' >> ~/.zshrc
  fish  halab completion fish > ~/.config/fish/completions/halab.fish`;

/** Adds the commands that set up and troubleshoot the host. */
export function defineHostCommands(program: Command, bind: Bind): void {
  program.commandsGroup('Set up and troubleshoot the host:');
  program
    .command('doctor')
    .description("check the host's requirements and diagnose the lab")
    .option('--fix', 'install missing requirements', false)
    .option(
      '--self-test',
      'test boot, network, clone, checkpoint and fencing on temporary VMs',
      false,
    )
    .addOption(jsonOption())
    .action(bind(async () => (await import('../doctor.ts')).runDoctorCommand));
  program
    .command('report')
    .argument('[file]', 'archive to write (default: halab-report-LAB-TIME.tar.gz)')
    .description('collect logs and lab state into an archive, redacting secrets')
    .action(bind(async () => (await import('../report.ts')).runReportCommand));
  defineBoxCommand(program, bind);
  defineImageCommand(program, bind);
  program
    .command('install-cli')
    .description('install the `halab` command on your PATH')
    .option('--remove', 'uninstall the command instead', false)
    .action(bind(async () => (await import('../install-cli.ts')).runInstallCliCommand));
  program
    .command('completion')
    .addArgument(
      new Argument('<shell>', 'shell that will use the completion script').choices([
        'bash',
        'zsh',
        'fish',
      ]),
    )
    .description('print a shell completion script')
    .addHelpText('after', completionHelp)
    .action(bind(async () => (await import('../completion.ts')).runCompletionCommand));
  program
    .command('help')
    .argument('[topic...]', `"all", a command, or one of these topics: ${helpTopics.join(', ')}`)
    .description('show help for a command or a topic')
    .action(bind(async () => (await import('../help.ts')).createHelpAction(program)));
}

function defineBoxCommand(program: Command, bind: Bind): void {
  const box = program.command('box').description('manage the base box (the VM image)');
  box
    .command('build')
    .description('build the box from Debian packages, unless it is already built')
    .addOption(archOption())
    .addOption(boxCourseOption())
    .option('--force', 'rebuild the box even if it is already built', false)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../box.ts')).runBoxBuildCommand));
  box
    .command('show')
    .description("show the box's packages, checksums and build inputs")
    .argument('[file]', 'box file to describe (default: the box built on this host)')
    .addOption(archOption())
    .addOption(boxCourseOption())
    .addOption(jsonOption())
    .addOption(
      new Option('--sbom', 'print a software bill of materials in CycloneDX 1.6 format')
        .default(false)
        .conflicts('json'),
    )
    .action(bind(async () => (await import('../box.ts')).runBoxShowCommand));
  box
    .command('export')
    .description('copy the box to a file or directory, for use on another host')
    .argument('<file>')
    .addOption(archOption())
    .addOption(boxCourseOption())
    .addOption(jsonOption())
    .action(bind(async () => (await import('../box.ts')).runBoxExportCommand));
  box
    .command('import')
    .description('import a box that was built on another host')
    .argument(
      '<source>',
      'a file, a URL, or the address of a "halab box serve" server (an IP address or HOST:PORT); an interrupted download is resumed',
    )
    .addOption(boxCourseOption())
    .option('--sha256 <hash>', 'expected SHA-256 checksum of the box file')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../box.ts')).runBoxImportCommand));
  box
    .command('serve')
    .description(
      'serve the boxes and lab images over HTTP (to this host only, unless --address is given)',
    )
    .option(
      '--address <address>',
      'address to listen on; 0.0.0.0 listens on all interfaces',
      '127.0.0.1',
    )
    .option('--port <port>', 'port to listen on', parsePort, defaultBoxPort)
    .action(bind(async () => (await import('../box.ts')).runBoxServeCommand));
  box
    .command('remove')
    .description('delete the stored boxes and the downloaded Debian packages')
    .action(bind(async () => (await import('../box.ts')).runBoxRemoveCommand));
}

function defineImageCommand(program: Command, bind: Bind): void {
  const image = program
    .command('image')
    .description('manage lab images, from which a lab starts at a lesson in seconds');
  image
    .command('build')
    .description('build the images of lessons, unless they are already built')
    .argument('[lessons...]', 'lesson names or numbers (default: all lessons of the course)')
    .option('--course <course>', 'a name from "halab courses", ./DIRECTORY or FILE.tar.gz')
    .option('--incidents', "also build the images of the course's incidents and exams", false)
    .addOption(machinesOption())
    .addOption(memoryOption())
    .option('--cpus <count>', 'number of CPUs of each VM', parsePositiveInteger)
    .addOption(acceleratorOption())
    .addOption(jsonOption())
    .action(bind(async () => (await import('../image.ts')).runImageBuildCommand));
  image
    .command('list')
    .description('list the images on this host')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../image.ts')).runImageListCommand));
  image
    .command('remove')
    .description('delete images that no lab uses')
    .argument('[images...]', imagesHelp)
    .option('--all', 'delete every image that no lab uses', false)
    .action(bind(async () => (await import('../image.ts')).runImageRemoveCommand));
  image
    .command('export')
    .description('write images to one file, for use on another host')
    .argument('<file>', 'the file to write, or a directory for it')
    .argument('[images...]', `${imagesHelp} (default: all images)`)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../image.ts')).runImageExportCommand));
  image
    .command('import')
    .description('import images that were exported on another host')
    .argument('<source>', 'a file or a URL; an interrupted download is resumed')
    .option('--sha256 <hash>', 'expected SHA-256 checksum of the file')
    .addOption(jsonOption())
    .action(bind(async () => (await import('../image.ts')).runImageImportCommand));
}
