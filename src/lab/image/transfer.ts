import { createHash } from 'node:crypto';
import { existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { HalabError, isDiskFull } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { hashFile } from '../../util/hash-file.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { getImagesDir, makeDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type ReportProgress, runStep } from '../../util/step.ts';
import { downloadFile, hashUrl, isUrl } from '../transfer/download.ts';
import { InvalidImageError, unpackImageFile, writeImageFile } from './archive.ts';
import { assertImageIntact, type Image, listImages, storeImage } from './store.ts';

/** The name of an image file if the user gives only a directory. */
const DEFAULT_FILE_NAME = 'halab-images.tar.gz';

/**
 * Writes images to one file, for use on another host. Files that the images share are written once.
 * @param to A file or an existing directory.
 * @returns The path and the SHA-256 of the file.
 * @throws HalabError if an image is damaged, the file cannot be written or the signal aborts. No
 * partial file is left.
 */
export function exportImages(
  images: readonly Image[],
  to: string,
  emit: Emit,
  signal?: AbortSignal,
): Promise<{ file: string; sha256: string }> {
  const isDir = statSync(to, { throwIfNoEntry: false })?.isDirectory() === true;
  const file = resolve(isDir ? join(to, DEFAULT_FILE_NAME) : to);
  const partialFile = `${file}.part`;
  const title = `Exporting ${images.length === 1 ? 'the lab image' : `${images.length} lab images`}`;
  return runStep(emit, { step: 'image-export', title }, async (reportProgress) => {
    try {
      for (const image of images) assertImageIntact(image);
      const onProgress = toPercentSteps(reportProgress, 'compressing');
      await writeImageFile(images, partialFile, { signal, onProgress });
      const sha256 = await hashFile(partialFile, signal);
      renameSync(partialFile, file);
      return { file, sha256 };
    } catch (error) {
      if (existsSync(partialFile)) rmSync(partialFile);
      throwIfAborted(signal);
      if (error instanceof HalabError) throw error;
      throw new HalabError(`Cannot write ${file}.`, {
        reason: (error as Error).message,
        next: `Check that the directory exists and has free space: ${formatShellCommand(['df', '-h', dirname(file)])}`,
        cause: error,
      });
    }
  });
}

/**
 * Returns the image file for `halab box serve`, which holds all images on this host, or null if
 * there are none. The file is reused unless the images have changed, so that a client can resume
 * its download after the server restarts.
 */
export function ensureServedFile(emit: Emit, signal?: AbortSignal): Promise<string | null> {
  return withLock('image.serve', 'exporting the lab images', async () => {
    const images = listImages();
    if (images.length === 0) return null;
    const manifests = JSON.stringify(images.map(({ manifest }) => manifest));
    const version = createHash('sha256').update(manifests).digest('hex').slice(0, 12);
    const servedDir = join(getImagesDir(), '.served');
    const file = join(servedDir, version, DEFAULT_FILE_NAME);
    if (existsSync(file)) return file;
    rmSync(servedDir, { recursive: true, force: true });
    makeDir(dirname(file));
    return (await exportImages(images, file, emit, signal)).file;
  });
}

/**
 * Deletes the file that `halab box serve` has exported, and what interrupted imports have left.
 * @throws LabBusyError if an import is running.
 */
export const removeTransferFiles = (): Promise<void> =>
  withLock('image.import', 'removing lab images', async () => {
    const names = existsSync(getImagesDir()) ? readdirSync(getImagesDir()) : [];
    for (const name of names.filter((name) => /^\.(served|import|download-.*)$/.test(name)))
      rmSync(join(getImagesDir(), name), { recursive: true, force: true });
  });

/** Returns a progress callback that reports each whole percent only once. */
function toPercentSteps(reportProgress: ReportProgress, text: string): (fraction: number) => void {
  let lastPercent = -1;
  return (fraction) => {
    const percent = Math.floor(fraction * 100);
    if (percent !== lastPercent) reportProgress(text, percent / 100);
    lastPercent = percent;
  };
}

interface ImportOptions {
  readonly signal?: AbortSignal | undefined;
  /** The hex SHA-256 that the file must have. */
  readonly sha256?: string | undefined;
}

/**
 * Adds the images in a file to this host. No image is added unless the whole file is valid. An
 * image that this host has already is kept.
 * @param source A path or a URL. An interrupted download is resumed.
 * @throws HalabError if the file is invalid, or cannot be fetched or stored.
 */
export const importImages = (
  source: string,
  emit: Emit,
  options: ImportOptions = {},
): Promise<Image[]> =>
  withLock('image.import', 'importing lab images', () =>
    runStep(emit, { step: 'image-import', title: 'Importing the lab images' }, (reportProgress) =>
      fetchAndStore(source, reportProgress, options).catch((error: unknown) => {
        throwIfAborted(options.signal);
        throw error instanceof HalabError ? error : createImportError(source, error as Error);
      }),
    ),
  );

async function fetchAndStore(
  source: string,
  reportProgress: ReportProgress,
  { signal, sha256 }: ImportOptions,
): Promise<Image[]> {
  const unpackDir = join(getImagesDir(), '.import');
  const downloadDir = join(getImagesDir(), `.download-${hashUrl(source)}`);
  const file = isUrl(source) ? join(downloadDir, DEFAULT_FILE_NAME) : source;
  if (isUrl(source)) {
    makeDir(downloadDir);
    await downloadFile({ url: source, file, reportProgress, signal });
  }
  try {
    if (!statSync(file).isFile()) throw new InvalidImageError('this is not a regular file.');
    const actualSha256 = sha256 === undefined ? undefined : await hashFile(file, signal);
    if (actualSha256 !== sha256?.toLowerCase())
      throw new InvalidImageError(
        `the file's SHA-256 is ${actualSha256}, but ${sha256} was expected.`,
      );
    rmSync(unpackDir, { recursive: true, force: true });
    makeDir(unpackDir);
    const onProgress = toPercentSteps(reportProgress, 'unpacking and verifying');
    const manifests = await unpackImageFile(file, unpackDir, { signal, onProgress });
    return manifests.map((manifest) => storeImage(manifest, unpackDir));
  } finally {
    for (const dir of [unpackDir, downloadDir]) rmSync(dir, { recursive: true, force: true });
  }
}

function createImportError(source: string, error: Error): HalabError {
  if (error instanceof InvalidImageError)
    return new HalabError('halab cannot use this image file.', {
      reason: `${source}: ${error.message}`,
      next: `Copy the file again, or create a new one on the host that it came from: ${halabCommand(null, 'image export FILE')}`,
    });
  return new HalabError('Cannot import the lab images.', {
    reason: error.message,
    next: isDiskFull(error)
      ? `Free some space on the disk that holds ${getImagesDir()}, then run the same command again.`
      : `Check that the path exists and is accessible: ${formatShellCommand(['ls', '-l', isUrl(source) ? getImagesDir() : source])}`,
    cause: error,
  });
}
