import { type Command, Option } from 'commander';
import { boxPort } from '../../../lab/layout.ts';
import { archNames, providerNames } from '../../../lab/providers/names.ts';
import { type Bind, json, port } from './kit.ts';

/** What "halab box" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  const box = program.command('box').description('the base box that the machines are made from');
  box
    .command('build')
    .description('build it from Debian packages, unless it is built')
    .addOption(forProvider())
    .addOption(arch())
    .option('--force', 'build it even so', false)
    .addOption(json())
    .action(bind(async () => (await import('../box.ts')).boxBuild));
  box
    .command('show')
    .description('what is in it: packages with their versions, hashes, what it was made from')
    .argument('[file]', 'a box that came from elsewhere, in place of the one that was built')
    .addOption(forProvider())
    .addOption(arch())
    .addOption(json())
    .addOption(
      new Option('--sbom', 'print a bill of materials, in the format CycloneDX 1.6')
        .default(false)
        .conflicts('json'),
    )
    .action(bind(async () => (await import('../box.ts')).boxShow));
  box
    .command('export')
    .description('copy it to a file, or into a folder, for another computer')
    .argument('<file>')
    .addOption(forProvider())
    .addOption(arch())
    .addOption(json())
    .action(bind(async () => (await import('../box.ts')).boxExport));
  box
    .command('import')
    .description('take one that was built on another computer')
    .argument(
      '<source>',
      'its file, a URL, or where "halab box serve" runs (ADDRESS or NAME:PORT); a download that broke off is carried on',
    )
    .option('--sha256 <hash>', 'what the SHA-256 of the file must be')
    .addOption(json())
    .action(bind(async () => (await import('../box.ts')).boxImport));
  box
    .command('serve')
    .description('hand the boxes out over HTTP, to this computer alone unless an address is given')
    .option('--address <address>', 'where to listen; 0.0.0.0: everywhere', '127.0.0.1')
    .option('--port <port>', 'on which port', port, boxPort)
    .action(bind(async () => (await import('../box.ts')).boxServe));
  box
    .command('remove')
    .description('remove the boxes that were built')
    .action(bind(async () => (await import('../box.ts')).boxRemove));
}

const forProvider = (): Option =>
  new Option('--for <provider>', 'where its machines are to run, if not as is usual here').choices(
    providerNames,
  );

const arch = (): Option =>
  new Option('--arch <processor>', 'for which processor; arm64 is for qemu alone').choices(
    archNames,
  );
