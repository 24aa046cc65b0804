import { type Command, Option } from 'commander';
import { defaultBoxPort } from '../../../lab/state/layout.ts';
import { archNames, providerNames } from '../../../lab/state/provider-names.ts';
import { type Bind, jsonOption, parsePort } from './shared.ts';

/**
 * Adds `halab box` to the command-line parser, with its subcommands, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  const box = program.command('box').description('manage the base box (the VM image)');
  box
    .command('build')
    .description('build the box from Debian packages, unless it is already built')
    .addOption(boxProviderOption())
    .addOption(archOption())
    .addOption(courseOption())
    .option('--force', 'rebuild the box even if it is already built', false)
    .addOption(jsonOption())
    .action(bind(async () => (await import('../box.ts')).runBoxBuildCommand));
  box
    .command('show')
    .description("show the box's packages, checksums and build inputs")
    .argument('[file]', 'box file to inspect (default: the box built on this host)')
    .addOption(boxProviderOption())
    .addOption(archOption())
    .addOption(courseOption())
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
    .addOption(boxProviderOption())
    .addOption(archOption())
    .addOption(courseOption())
    .addOption(jsonOption())
    .action(bind(async () => (await import('../box.ts')).runBoxExportCommand));
  box
    .command('import')
    .description('import a box that was built on another host')
    .argument(
      '<source>',
      'a file, a URL, or the address of a "halab box serve" server (an IP address or HOST:PORT); an interrupted download is resumed',
    )
    .addOption(courseOption())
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
    .description('delete the boxes that halab has stored')
    .action(bind(async () => (await import('../box.ts')).runBoxRemoveCommand));
}

const boxProviderOption = (): Option =>
  new Option(
    '--provider <name>',
    'virtualization provider that will run the box (default: chosen for this host)',
  ).choices(providerNames);

const courseOption = (): Option =>
  new Option(
    '--course <course>',
    'select the box with the add-ons of a course from "halab courses"',
  );

const archOption = (): Option =>
  new Option(
    '--arch <architecture>',
    'CPU architecture of the box; only the provider "qemu" supports arm64',
  ).choices(archNames);
