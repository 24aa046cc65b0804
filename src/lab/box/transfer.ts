import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { hashFile } from '../../util/hash-file.ts';
import { formatUrlHost } from '../../util/local-addresses.ts';
import { withLock } from '../../util/lock.ts';
import { getBoxesDir, makeDir } from '../../util/paths.ts';
import { type ReportProgress, runStep } from '../../util/step.ts';
import { getDefaultArch, getHostArch } from '../state/arch.ts';
import { defaultBoxPort } from '../state/layout.ts';
import { isUrl } from '../transfer/download.ts';
import { UntrustedArchiveError } from '../transfer/read-tar.ts';
import {
  copyAndFlush,
  exportFile,
  type ImportOptions,
  importFile,
  toPercentSteps,
} from '../transfer/transfer.ts';
import { readBoxFile } from './archive.ts';
import {
  type Box,
  findBuiltBox,
  formatBuildCommand,
  getBoxByHash,
  getSharedFileName,
  isBoxBuilt,
  isCurrentBox,
  reportMissingUpdates,
  storeBoxFile,
  verifyBox,
} from './box.ts';

/** Imports boxes from other hosts and exports them. */

/** Thrown instead of replacing a box with a different build whose checksum was not given. */
export class BoxReplacementError extends HalabError {
  declare readonly next: string;

  constructor({ name }: Box) {
    super(`The file would replace this host's box ${name} with a different build.`, {
      next: `Add --sha256 HASH, with the checksum that "${halabCommand(null, 'box export')}" printed. To replace the box without a checksum, add --yes.`,
      exitCode: ExitCode.usage,
    });
  }
}

/**
 * Returns the location from which to import a Vagrant box. If `source` is an IP address or
 * HOST:PORT, it refers to a host that runs `halab box serve`. The result is then the download URL
 * of the box on that host. Any other `source` is returned unchanged.
 * A name without a port, such as "my.box", is never treated as a host name, because it may be a
 * mistyped file name.
 */
export function resolveBoxSource(source: string, addons: readonly string[] = []): string {
  const host = isIP(source) === 0 ? source : `${formatUrlHost(source)}:${defaultBoxPort}`;
  if (existsSync(source) || !/^([\w.-]+|\[[\da-f:.]+\]):\d+$/i.test(host)) return source;
  return `http://${host}/${getSharedFileName({ arch: getDefaultArch(), addons })}`;
}

/**
 * Imports a Vagrant box from a file or URL into halab's box directory. The box is copied first, and
 * then the copy is verified, so a later change to the source cannot bypass the verification.
 * @throws BoxReplacementError unless `sha256` or `allowReplacement` permits a replacement.
 * @throws HalabError if the box is invalid or cannot be fetched or stored.
 */
export const importBox = (source: string, emit: Emit, options: ImportOptions = {}): Promise<Box> =>
  withLock('box.import', 'importing a box', async () => {
    makeDir(getBoxesDir(), 0o755);
    const box = await importFile(
      source,
      {
        name: 'box',
        title: isUrl(source) ? 'Downloading the box' : 'Importing the box',
        outcome: ({ name }: Box) => name,
        storeDir: getBoxesDir(),
        recreateArgs: 'box build --force',
        movesFile: true,
        store: (file, reportProgress) => verifyAndStoreBox(file, emit, reportProgress, options),
      },
      emit,
      options,
    );
    if (!isCurrentBox(box))
      emit({
        type: 'note',
        code: 'box-of-other-version',
        text: 'The box was built by another halab version, so it may lack a program that a lesson needs.',
      });
    const nativeArch = getHostArch();
    if (box.arch !== nativeArch)
      emit({
        type: 'note',
        code: 'box-of-other-processor',
        text: `The machines will run several times slower, because the box is for the ${box.arch} architecture, which this host must emulate. To build a box for this host's architecture: ${formatBuildCommand({ ...box, arch: nativeArch })}`,
      });
    return box;
  });

/**
 * Verifies a downloaded or copied box file and moves it into halab's box directory.
 * @throws InvalidArchiveError if the file is damaged or unsafe.
 */
async function verifyAndStoreBox(
  tempFile: string,
  emit: Emit,
  reportProgress: ReportProgress,
  { signal, sha256, allowReplacement = false }: ImportOptions,
): Promise<Box> {
  const onProgress = toPercentSteps(reportProgress, 'verifying checksums');
  const manifest = await readBoxFile(tempFile, { signal, onProgress });
  const box = getBoxByHash(manifest.hash, manifest.arch, manifest.addons);
  const earlier = findBuiltBox(box.name);
  // A box's name has only the start of the hash, and labs refer to their box by name.
  if (earlier !== null && earlier.hash !== box.hash)
    throw new UntrustedArchiveError(`the box claims the name of another box, ${box.name}.`);
  const isKnown =
    earlier !== null && (await hashFile(box.file, signal)) === (await hashFile(tempFile, signal));
  const isReplacement = !isKnown && earlier !== null;
  if (isReplacement && sha256 === undefined && !allowReplacement)
    throw new BoxReplacementError(box);
  if (!isKnown) storeBoxFile(box, tempFile);
  if (isReplacement)
    emit({
      type: 'note',
      code: 'box-replaced',
      text: `The imported box has replaced a different build of ${box.name}. Existing VMs and lab images keep the earlier build. To build the box on this host again: ${formatBuildCommand(box)} --force`,
    });
  if (manifest.lacksSecurityUpdates) reportMissingUpdates(box, emit);
  return box;
}

/**
 * Copies a built box to a file or into a directory, and verifies the copy.
 * @returns The path and SHA-256 of the copy.
 * @throws HalabError if the box is missing or damaged, the copy fails or the signal aborts. No
 * partial copy is left.
 */
export async function exportBox(
  box: Box,
  to: string,
  emit: Emit,
  signal?: AbortSignal,
): Promise<{ file: string; sha256: string }> {
  if (!isBoxBuilt(box))
    throw usageError(
      'Cannot export the Vagrant box, because it has not been built yet.',
      formatBuildCommand(box),
    );
  return runStep(emit, { step: 'box-export', title: 'Exporting the box' }, (reportProgress) =>
    exportFile(to, getSharedFileName(box), signal, async (partialFile) => {
      await verifyBox(box, signal);
      reportProgress('copying', 0.3);
      await copyAndFlush(box.file, partialFile, signal);
      reportProgress('verifying the copy', 0.7);
      const sha256 = await hashFile(partialFile, signal);
      if (sha256 !== (await hashFile(box.file, signal)))
        throw new Error('The copied box file is damaged: it differs from the original.');
      return sha256;
    }),
  );
}
