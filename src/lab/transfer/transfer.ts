import { createReadStream, createWriteStream, existsSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { renameDurably } from '../../util/durable-file.ts';
import { ExitCode, HalabError, isDiskFull } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { hashFile } from '../../util/hash-file.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { makeDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type ReportProgress, runStep, type Step } from '../../util/step.ts';
import { downloadFile, hashUrl, isUrl } from './download.ts';
import { PlainHttpError } from './http-client.ts';
import { CHUNK_BYTES, InvalidArchiveError, UntrustedArchiveError } from './read-tar.ts';

// Imports and exports box files and image files.

/** Returns a progress callback that reports each whole percent only once. */
export function toPercentSteps(
  reportProgress: ReportProgress,
  text: string,
): (fraction: number) => void {
  let lastPercent = -1;
  return (fraction) => {
    const percent = Math.floor(fraction * 100);
    if (percent !== lastPercent) reportProgress(text, percent / 100);
    lastPercent = percent;
  };
}

/** What the user has agreed to for a file whose checksum is not given. */
export interface ImportConsent {
  /** Whether the file may be downloaded over plain HTTP. */
  readonly allowPlainHttp?: boolean | undefined;
  /** Whether a box may replace a different build with the same name. */
  readonly allowReplacement?: boolean | undefined;
}

export interface ImportOptions extends ImportConsent {
  readonly signal?: AbortSignal | undefined;
  /** The hex SHA-256 that the file must have. */
  readonly sha256?: string | undefined;
}

interface FileKind<Stored> extends Omit<Step<Stored>, 'step'> {
  readonly name: 'box' | 'image';
  /** The directory that holds the temporary files and the result. */
  readonly storeDir: string;
  /** The arguments of the halab command that creates such a file. */
  readonly recreateArgs: string;
  /** Whether `store` moves the file. Otherwise `store` must read the file only once. */
  readonly movesFile: boolean;
  /** Verifies and stores the file. Throws InvalidArchiveError if the file is invalid. */
  readonly store: (file: string, reportProgress: ReportProgress) => Promise<Stored>;
}

/**
 * Fetches a file from a path or a URL, verifies its checksum and stores it. The caller must hold the
 * import lock for this kind of file.
 * @throws PlainHttpError if nothing would authenticate a download, unless `allowPlainHttp` is set.
 * @throws HalabError if the file is invalid, or cannot be fetched or stored. A download is then kept
 * for the next attempt, unless it is invalid.
 */
export async function importFile<Stored>(
  source: string,
  kind: FileKind<Stored>,
  emit: Emit,
  { sha256, signal, allowPlainHttp = false }: ImportOptions,
): Promise<Stored> {
  const isHttpsOnly = sha256 === undefined && !allowPlainHttp;
  // The HTTP client would refuse too, but only after the step has started.
  if (isHttpsOnly && /^http:\/\//i.test(source) && URL.canParse(source))
    throw new PlainHttpError(new URL(source).origin);
  return runStep(emit, { ...kind, step: `${kind.name}-import` }, (reportProgress) =>
    fetchAndStore(source, kind, reportProgress, { sha256, signal, isHttpsOnly }),
  );
}

async function fetchAndStore<Stored>(
  source: string,
  kind: FileKind<Stored>,
  reportProgress: ReportProgress,
  { sha256, signal, isHttpsOnly }: ImportOptions & { isHttpsOnly: boolean },
): Promise<Stored> {
  const dir = join(kind.storeDir, isUrl(source) ? `.download-${hashUrl(source)}` : '.copying');
  // A source that is read twice could change after its verification.
  const needsCopy = isUrl(source) || kind.movesFile || sha256 !== undefined;
  const file = needsCopy ? join(dir, kind.name) : source;
  let isResumable = false;
  try {
    makeDir(dir);
    if (isUrl(source))
      await downloadFile({ url: source, file, reportProgress, signal, isHttpsOnly });
    else if (!statSync(source).isFile())
      throw new InvalidArchiveError('this is not a regular file.');
    else if (needsCopy) {
      reportProgress('copying');
      await copyAndFlush(source, file, signal);
    }
    const actual = sha256 === undefined ? undefined : await hashFile(file, signal);
    if (actual !== sha256?.toLowerCase())
      throw new UntrustedArchiveError(
        `the file's SHA-256 is ${actual}, but ${sha256} was expected.`,
      );
    return await kind.store(file, reportProgress);
  } catch (error) {
    isResumable = isUrl(source) && existsSync(file) && !(error instanceof InvalidArchiveError);
    throwIfAborted(signal, () => createInterruptedError(isResumable));
    throw error instanceof HalabError ? error : createImportError(source, kind, error as Error);
  } finally {
    if (!isResumable) rmSync(dir, { recursive: true, force: true });
  }
}

const createInterruptedError = (isResumable: boolean): HalabError =>
  new HalabError('Interrupted.', {
    reason: isResumable
      ? 'halab kept what it has downloaded.'
      : 'halab removed the incomplete copy.',
    next: `Run the same command again${isResumable ? ' to resume' : ''}.`,
    exitCode: ExitCode.interrupted,
  });

const isMissing = (error: NodeJS.ErrnoException, path: string): boolean =>
  error.code === 'ENOENT' && error.path === path;

/** Returns the advice that follows an UntrustedArchiveError. */
export const describeTampering = (kind: 'box' | 'image'): string =>
  `Do not trust this file, because it may have been tampered with. Ask someone you trust for the file and the checksum from "${halabCommand(null, `${kind} export`)}".`;

function createImportError(
  source: string,
  { name, storeDir, recreateArgs }: Pick<FileKind<unknown>, 'name' | 'storeDir' | 'recreateArgs'>,
  error: Error,
): HalabError {
  if (error instanceof InvalidArchiveError)
    return new HalabError(`halab cannot use this ${name} file.`, {
      reason: `${source}: ${error.message}`,
      next:
        error instanceof UntrustedArchiveError
          ? describeTampering(name)
          : `Copy the file again, or create a new one on the host that it came from: ${halabCommand(null, recreateArgs)}`,
    });
  return new HalabError(`Cannot import the ${name} file.`, {
    reason: isMissing(error, source) ? `${source} does not exist.` : error.message,
    next: isDiskFull(error)
      ? `Free some space on the disk that holds ${storeDir}, then run the same command again.`
      : `Check that the path exists and is accessible: ${formatShellCommand(['ls', '-l', isUrl(source) ? storeDir : source])}`,
    cause: error,
  });
}

/**
 * Creates a file completely or not at all, and returns its absolute path and its SHA-256.
 * @param to A file, or an existing directory in which the file gets the name `defaultName`.
 * @param write Writes the content to a temporary file, and returns that file's SHA-256.
 * @throws HalabError if `write` fails or the signal aborts.
 */
export async function exportFile(
  to: string,
  defaultName: string,
  signal: AbortSignal | undefined,
  write: (partialFile: string) => Promise<string>,
): Promise<{ file: string; sha256: string }> {
  const isDir = statSync(to, { throwIfNoEntry: false })?.isDirectory() === true;
  const file = resolve(isDir ? join(to, defaultName) : to);
  const partialFile = `${file}.part`;
  try {
    const sha256 = await write(partialFile);
    renameDurably(partialFile, file);
    return { file, sha256 };
  } catch (error) {
    if (existsSync(partialFile)) rmSync(partialFile);
    throwIfAborted(signal, () => createInterruptedError(false));
    if (error instanceof HalabError) throw error;
    throw new HalabError(`Cannot write ${file}.`, {
      reason: isMissing(error as Error, partialFile)
        ? `The directory ${dirname(file)} does not exist.`
        : (error as Error).message,
      next: `Check that the directory exists and has free space: ${formatShellCommand(['df', '-h', dirname(file)])}`,
      cause: error,
    });
  }
}

/**
 * Copies a file and flushes the copy to disk. If the destination is a USB drive, the flush reveals
 * a full or faulty drive immediately. After the flush, the user can safely unplug the drive.
 */
export const copyAndFlush = (from: string, to: string, signal?: AbortSignal): Promise<void> =>
  pipeline(
    createReadStream(from, { highWaterMark: CHUNK_BYTES }),
    createWriteStream(to, { flush: true }),
    { signal },
  );
