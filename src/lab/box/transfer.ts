import {
  chmodSync,
  createReadStream,
  createWriteStream,
  existsSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { ExitCode, HalabError, isDiskFull, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { hashFile } from '../../util/hash-file.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { formatUrlHost } from '../../util/local-addresses.ts';
import { withLock } from '../../util/lock.ts';
import { getBoxesDir, makeDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type ReportProgress, runStep } from '../../util/step.ts';
import { defaultBoxPort } from '../state/layout.ts';
import { getDefaultArch, getSupportedArches, type ProviderName } from '../state/provider-names.ts';
import { downloadFile, hashUrl, isUrl } from '../transfer/download.ts';
import { InvalidBoxError, readBoxFile } from './archive.ts';
import {
  type Box,
  formatBuildCommand,
  getBoxByHash,
  getSharedFileName,
  isBoxBuilt,
  isCurrentBox,
  verifyBox,
} from './box.ts';

/** Imports boxes from other hosts and exports them. */

interface ImportOptions {
  readonly signal?: AbortSignal | undefined;
  /** The hex SHA-256 that the file must have. */
  readonly sha256?: string;
}

/**
 * Returns the location from which to import a Vagrant box. If `source` is an IP address or
 * HOST:PORT, it refers to a host that runs `halab box serve`. The result is then the download URL
 * of the box on that host. Any other `source` is returned unchanged.
 * A name without a port, such as "my.box", is never treated as a host name, because it may be a
 * mistyped file name. A download from an unintended domain would be dangerous, because Vagrant runs
 * code from the box.
 */
export function resolveBoxSource(
  source: string,
  provider: ProviderName,
  addons: readonly string[] = [],
): string {
  const host = isIP(source) === 0 ? source : `${formatUrlHost(source)}:${defaultBoxPort}`;
  if (existsSync(source) || !/^([\w.-]+|\[[\da-f:.]+\]):\d+$/i.test(host)) return source;
  const box = getBoxByHash('', provider, getDefaultArch(provider), addons);
  return `http://${host}/${getSharedFileName(box)}`;
}

/**
 * Imports a Vagrant box from a file or URL into halab's box directory. The box is copied first, and
 * then the copy is verified, so a later change to the source cannot bypass the verification.
 * @throws HalabError if the box is invalid or cannot be fetched or stored. After a failure, a
 * partial download is kept so that it can be resumed. Any other temporary file is removed.
 */
export const importBox = (source: string, emit: Emit, options: ImportOptions = {}): Promise<Box> =>
  withLock('box.import', 'importing a box', async () => {
    makeDir(getBoxesDir(), 0o755);
    const stepOptions = {
      step: 'box-import',
      title: isUrl(source) ? 'Downloading the box' : 'Importing the box',
      outcome: ({ name }: Box) => name,
    };
    const box = await runStep(emit, stepOptions, (reportProgress) =>
      fetchAndStore(source, reportProgress, options),
    );
    if (/^http:/i.test(source) && options.sha256 === undefined)
      emit({
        type: 'note',
        code: 'box-unverified',
        text: `halab cannot tell whether the Vagrant box was altered during the download, because the download used plain HTTP and you did not pass --sha256. Vagrant runs code from the box on this host, so use the box only if you trust the network. To get the checksum for --sha256, run "${halabCommand(null, 'box serve')}" on the host that serves the box.`,
      });
    if (!isCurrentBox(box))
      emit({
        type: 'note',
        code: 'box-of-other-version',
        text: 'The box was built by another halab version, so it may lack a program that a lesson needs.',
      });
    const nativeArch = getDefaultArch(box.for);
    if (box.arch !== nativeArch)
      emit({
        type: 'note',
        code: 'box-of-other-processor',
        text: `The machines will run about five times slower, because the box is for the ${box.arch} architecture, which this host must emulate. To build a box for this host's architecture: ${formatBuildCommand({ ...box, arch: nativeArch })}`,
      });
    return box;
  });

async function fetchAndStore(
  source: string,
  reportProgress: ReportProgress,
  options: ImportOptions,
): Promise<Box> {
  const isDownload = isUrl(source);
  const dir = join(getBoxesDir(), isDownload ? `.download-${hashUrl(source)}` : '.copying');
  const tempFile = join(dir, 'box');
  const { signal } = options;
  let isComplete = !isDownload;
  /** Returns whether there is a partial download that can be resumed. */
  const isResumable = (): boolean => !isComplete && existsSync(tempFile);
  try {
    makeDir(dir);
    if (isDownload) {
      await downloadFile({ url: source, file: tempFile, reportProgress, signal });
      isComplete = true;
    } else {
      reportProgress('copying');
      await copyAndFlush(source, tempFile, signal);
    }
    return await verifyAndStoreBox(tempFile, source, reportProgress, options);
  } catch (error) {
    throwIfAborted(signal, () =>
      isResumable()
        ? createInterruptedError(
            'halab kept the partly downloaded box file so that the download can resume.',
            'Run the same command again to resume.',
          )
        : createInterruptedError('halab removed the incomplete copy of the box file.'),
    );
    throw error instanceof HalabError
      ? error
      : createImportError(source, error as Error, isResumable());
  } finally {
    if (!isResumable()) rmSync(dir, { recursive: true, force: true });
  }
}

/**
 * Verifies a downloaded or copied box file and moves it into halab's box directory.
 * @throws HalabError if the file is damaged, if its SHA-256 differs from the expected one, or if no
 * Vagrant provider can boot the box.
 */
async function verifyAndStoreBox(
  tempFile: string,
  source: string,
  reportProgress: ReportProgress,
  { signal, sha256 }: ImportOptions,
): Promise<Box> {
  const createRejection = (reason: string): HalabError =>
    new HalabError('halab cannot use this box file.', {
      reason: `${source}: ${reason}`,
      next: `Import the box again, or rebuild it on the host that it came from: ${halabCommand(null, 'box build --force')}`,
    });
  const { size } = statSync(tempFile);
  const readOptions = {
    onProgress: (bytes: number) => reportProgress('verifying checksums', bytes / size),
    signal,
  };
  const manifest = await readBoxFile(tempFile, readOptions).catch((error: Error) => {
    throw error instanceof InvalidBoxError ? createRejection(error.message) : error;
  });
  if (sha256 !== undefined) {
    const actualSha256 = await hashFile(tempFile, signal);
    if (actualSha256 !== sha256.toLowerCase())
      throw createRejection(`the file's SHA-256 is ${actualSha256}, but ${sha256} was expected.`);
  }
  if (!getSupportedArches(manifest.for).includes(manifest.arch))
    throw createRejection(
      `this ${manifest.arch} box is not bootable. It is only an intermediate file from which halab builds bootable boxes. Build a bootable box: ${formatBuildCommand(manifest)}`,
    );
  const box = getBoxByHash(manifest.hash, manifest.for, manifest.arch, manifest.addons);
  makeDir(dirname(box.file), 0o755);
  chmodSync(tempFile, 0o644);
  renameSync(tempFile, box.file);
  return box;
}

const createInterruptedError = (reason: string, next = 'Run the same command again.'): HalabError =>
  new HalabError('Interrupted.', { reason, next, exitCode: ExitCode.interrupted });

/**
 * Copies a file and flushes the copy to disk. If the destination is a USB drive, the flush reveals
 * a full or faulty drive immediately. After the flush, the user can safely unplug the drive.
 */
const copyAndFlush = (from: string, to: string, signal?: AbortSignal): Promise<void> =>
  pipeline(
    createReadStream(from, { highWaterMark: 1024 * 1024 }),
    createWriteStream(to, { flush: true }),
    { signal },
  );

const createImportError = (source: string, error: Error, isResumable: boolean): HalabError =>
  new HalabError('Cannot import the box.', {
    reason: error.message,
    next: isDiskFull(error)
      ? `Free some space on the disk that holds ${getBoxesDir()}, then run the same command again${isResumable ? ' to resume' : ''}.`
      : `Check that the path exists and is accessible: ${formatShellCommand(['ls', '-l', isUrl(source) ? getBoxesDir() : source])}`,
    cause: error,
  });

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
  const isDir = statSync(to, { throwIfNoEntry: false })?.isDirectory() === true;
  const file = resolve(isDir ? join(to, getSharedFileName(box)) : to);
  const partialFile = `${file}.part`;
  return runStep(emit, { step: 'box-export', title: 'Copying the box' }, async (reportProgress) => {
    try {
      await verifyBox(box, signal);
      reportProgress('copying', 0.3);
      await copyAndFlush(box.file, partialFile, signal);
      reportProgress('verifying the copy', 0.7);
      const sha256 = await hashFile(partialFile, signal);
      if (sha256 !== (await hashFile(box.file, signal)))
        throw new Error('The copied box file is damaged: it differs from the original.');
      renameSync(partialFile, file);
      return { file, sha256 };
    } catch (error) {
      rmSync(partialFile, { force: true });
      throwIfAborted(signal, () =>
        createInterruptedError('halab removed the incomplete copy of the box file.'),
      );
      if (error instanceof HalabError) throw error;
      throw new HalabError('Cannot copy the box.', {
        reason: (error as Error).message,
        next: `Check the free space: ${formatShellCommand(['df', '-h', dirname(file)])}`,
        cause: error,
      });
    }
  });
}
