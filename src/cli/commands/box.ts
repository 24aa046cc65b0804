import { statSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { basename, resolve } from 'node:path';
import { readCourseTopology } from '../../course/load/course-topology.ts';
import { getCourseDir } from '../../course/model/courses.ts';
import { listAddonSets } from '../../lab/box/addons.ts';
import { type BoxManifest, readBoxFile } from '../../lab/box/archive.ts';
import {
  assertBoxHasAddons,
  type Box,
  formatBuildCommand,
  getBoxByHash,
  getCourseBox,
  getCurrentBox,
  getSharedFileName,
  isBoxBuilt,
  isCurrentBox,
  listBoxInputs,
  reportMissingUpdates,
} from '../../lab/box/box.ts';
import { buildBox, removeBoxes } from '../../lab/box/build.ts';
import { createSbom } from '../../lab/box/sbom.ts';
import { exportBox, importBox, resolveBoxSource } from '../../lab/box/transfer.ts';
import { listImages } from '../../lab/image/store.ts';
import { ensureServedFile } from '../../lab/image/transfer.ts';
import { type Arch, archNames, getDefaultArch } from '../../lab/state/arch.ts';
import { listLabNames } from '../../lab/state/lab.ts';
import { UntrustedArchiveError } from '../../lab/transfer/read-tar.ts';
import { createBoxServer } from '../../lab/transfer/serve.ts';
import { describeTampering } from '../../lab/transfer/transfer.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import { formatBytes } from '../../util/format-size.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { hashFile } from '../../util/hash-file.ts';
import { Interrupted, waitForAbort } from '../../util/interruption.ts';
import { listenOn } from '../../util/listen.ts';
import { formatUrlHost, listExternalAddresses } from '../../util/local-addresses.ts';
import { getBoxesDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { withImportConsent } from '../confirm-import.ts';
import { type GlobalOptions, getLabName, print, printJson, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { renderTableWithDetails } from '../terminal/render/lab.ts';
import { withProgress } from '../with-progress.ts';

interface BoxSelection {
  readonly arch?: Arch;
  readonly course?: string;
}

/**
 * Returns the box (VM image) that `--arch` and `--course` select.
 * @throws HalabError (exit 2) if the course does not exist.
 */
function selectBox({ course, arch = getDefaultArch() }: BoxSelection): Box {
  if (course === undefined) return getCurrentBox(arch);
  return getCourseBox({ arch, course, topology: readCourseTopology(getCourseDir(course)) });
}

/**
 * Builds the base box (the VM image) and prints its path. An existing box is reused unless
 * `--force` is given.
 */
export async function runBoxBuildCommand(
  global: GlobalOptions,
  options: BoxSelection & { force: boolean; json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  const signal = createInterruptSignal();
  const box = selectBox(options);
  await withProgress({ labName: null, json: options.json }, async (emit) => {
    await buildBox(box, emit, { force: options.force, signal });
    const { lacksSecurityUpdates } = await readManifest(box.file, signal);
    if (lacksSecurityUpdates) reportMissingUpdates(box, emit);
  });
  if (options.json) printJson(box);
  else printBox(labName, box);
}

/**
 * Verifies the checksums in a box file (a VM image), then prints the box's packages and build
 * details. The output is text, JSON, or a software bill of materials (`--sbom`).
 */
export async function runBoxShowCommand(
  _global: GlobalOptions,
  boxFile: string | undefined,
  options: BoxSelection & { json: boolean; sbom: boolean },
): Promise<void> {
  const selected = selectBox(options);
  if (boxFile === undefined && !isBoxBuilt(selected))
    throw usageError(
      'The selected box (VM image) has not been built yet.',
      formatBuildCommand(selected),
    );
  const file = resolve(boxFile ?? selected.file);
  const manifest = await readManifest(file, createInterruptSignal());
  if (options.sbom) {
    printJson(createSbom(manifest));
    return;
  }
  const { hash, arch, addons, packages, lacksSecurityUpdates } = manifest;
  const isCurrentVersion = isCurrentBox(manifest);
  const { size } = statSync(file);
  const sha256 = await hashFile(file);
  if (options.json) {
    const inputs = isCurrentVersion ? listBoxInputs(addons) : null;
    printJson({
      ...getBoxByHash(hash, arch, addons),
      file,
      sizeBytes: size,
      sha256,
      inputs,
      files: manifest.sha256,
      lacksSecurityUpdates,
      packages,
    });
    return;
  }
  print(
    renderTableWithDetails(['Package', 'Version'], Object.entries(packages), [
      ['Box', getBoxByHash(hash).name],
      ['File', `${file} (${formatBytes(size)})`],
      ['SHA-256', sha256],
      ['Architecture', arch],
      [
        'Built from',
        `${isCurrentVersion ? 'the sources of this halab version' : 'the sources of another halab version'} (hash ${hash})`,
      ],
      ['Add-ons', addons.join(', ') || 'none'],
      [
        'Packages',
        `${Object.keys(packages).length}${lacksSecurityUpdates ? ', without security updates' : ''}`,
      ],
    ]),
  );
}

async function readManifest(file: string, signal: AbortSignal): Promise<BoxManifest> {
  try {
    return await readBoxFile(file, { signal });
  } catch (error) {
    if (signal.aborted) throw new Interrupted();
    throw new HalabError('Cannot read the box file.', {
      reason: `${file}: ${(error as Error).message}`,
      next:
        error instanceof UntrustedArchiveError && !file.startsWith(getBoxesDir())
          ? describeTampering('box')
          : `To build a new box: ${halabCommand(null, 'box build --force')}`,
      cause: error,
    });
  }
}

/**
 * Copies the box (the VM image) to a file. Prints the file's checksum and the command that imports
 * the file on another host.
 */
export async function runBoxExportCommand(
  _global: GlobalOptions,
  file: string,
  options: BoxSelection & { json: boolean },
): Promise<void> {
  const signal = createInterruptSignal();
  const copy = await withProgress({ labName: null, json: options.json }, (emit) =>
    exportBox(selectBox(options), file, emit, signal),
  );
  if (options.json) printJson(copy);
  else
    print(
      `${copy.sha256}  ${copy.file}\nTo import this file on another host, run there:\n  ${halabCommand(null, formatShellCommand(['box', 'import', basename(copy.file), '--sha256', copy.sha256]))}`,
    );
}

/**
 * Imports a prebuilt box (a VM image) from a file, a URL, or another host that runs `halab box
 * serve`. Prints the command that starts a lab from the box.
 */
export async function runBoxImportCommand(
  global: GlobalOptions,
  location: string,
  options: { course?: string; sha256?: string; json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  const { json, course, sha256 } = options;
  const selected = selectBox(options);
  const source = resolveBoxSource(location, selected.addons);
  const signal = createInterruptSignal();
  const box = await withImportConsent(global, (consent) =>
    withProgress({ labName: null, json }, (emit) =>
      importBox(source, emit, { signal, sha256, ...consent }),
    ),
  );
  if (course !== undefined) assertBoxHasAddons(box, course, selected.addons);
  if (json) printJson(box);
  else printBox(labName, { ...selected, ...box });
}

/**
 * Prints the path of a box, and the `halab up` command line that creates a lab from the box. The
 * command line omits the `--box` option if this version of halab uses that box by default.
 */
function printBox(labName: string, box: Box): void {
  const args = ['up', ...listCourseArguments(box)];
  if (!isCurrentBox(box) || box.arch !== getDefaultArch()) args.push('--box', box.file);
  const command = halabCommand(labName, formatShellCommand(args));
  print(`Box file: ${box.file}`);
  printText(`To start a lab from this box, run: ${command}`);
}

/** Returns the `--course` option of `halab up` for a box that was selected or built for a course. */
const listCourseArguments = ({ course, addons }: Box): string[] =>
  course === undefined && addons.length === 0 ? [] : ['--course', course ?? 'COURSE'];

/**
 * Serves the built boxes and the lab images over HTTP for `halab box import` and `halab image
 * import`, until the user presses Ctrl-C.
 */
export async function runBoxServeCommand(
  _global: GlobalOptions,
  { address, port }: { address: string; port: number },
): Promise<void> {
  const signal = createInterruptSignal();
  const boxes = archNames
    .flatMap((arch) => listAddonSets().map((addons) => getCurrentBox(arch, addons)))
    .filter(isBoxBuilt);
  const imageFile = await withProgress({ labName: null }, (emit) => ensureServedFile(emit, signal));
  if (boxes.length === 0 && imageFile === null)
    throw usageError(
      'There is no box to serve, because none has been built or imported.',
      halabCommand(null, 'box build'),
    );
  const files = boxes.map((box) => ({
    file: box.file,
    name: getSharedFileName(box),
    command: 'box import',
  }));
  if (imageFile !== null)
    files.push({ file: imageFile, name: basename(imageFile), command: 'image import' });
  const served = await Promise.all(
    files.map(async (entry) => ({ ...entry, sha256: await hashFile(entry.file) })),
  );
  const server = createBoxServer(served);
  await listenOn(
    server,
    { address, port },
    halabCommand(null, 'box serve --address ADDRESS --port PORT'),
  );
  const what = imageFile === null ? 'a box' : 'a box or the lab images';
  printText(
    isLoopback(address)
      ? `Only this host can download the boxes. To allow other hosts, add "--address 0.0.0.0". To import ${what}, run:`
      : `To import ${what} on another host, run there:`,
  );
  for (const { name, command, sha256 } of served)
    for (const host of listServerAddresses(address))
      print(
        `  ${halabCommand(null, `${command} http://${host}:${port}/${name} --sha256 ${sha256}`)}`,
      );
  printText('Press Ctrl-C to stop.');
  await waitForAbort(signal);
  server.close();
  server.closeAllConnections();
}

const isLoopback = (address: string): boolean => /^(127\.|::1$|localhost$)/.test(address);

/**
 * Lists the addresses at which clients can reach a server, given the server's listen address. If
 * the server listens on a wildcard address (`0.0.0.0` or `::`), the result is the host's external
 * IPv4 addresses.
 */
const listServerAddresses = (address: string): string[] =>
  address === '0.0.0.0' || address === '::'
    ? listExternalAddresses().filter(isIPv4)
    : [formatUrlHost(address)];

/**
 * Deletes the boxes (VM images) that halab has stored, and prints how much space that freed.
 * @throws HalabError (exit 2) if any lab still exists.
 */
export async function runBoxRemoveCommand(): Promise<void> {
  const labs = listLabNames();
  if (labs.length > 0) {
    throw usageError(
      `Cannot remove the boxes (VM images) while these labs exist: ${labs.join(', ')}.`,
      `Delete the labs first: ${halabCommand(null, 'destroy --all')}`,
    );
  }
  printText(`Removed the boxes and freed ${formatBytes(await removeBoxes())}.`);
  if (listImages().length > 0)
    printText(
      `halab kept the lab images. To delete them too: ${halabCommand(null, 'image remove --all')}`,
    );
}
