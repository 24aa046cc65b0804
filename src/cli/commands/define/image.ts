import type { Command } from 'commander';
import {
  acceleratorOption,
  type Bind,
  jsonOption,
  machinesOption,
  memoryOption,
  parsePositiveInteger,
} from './shared.ts';

const imagesHelp = 'image ids from "halab image list", or lesson names';

/**
 * Adds `halab image` to the command-line parser, with its subcommands, options and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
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
