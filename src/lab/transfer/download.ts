import { createHash } from 'node:crypto';
import { closeSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { STATUS_CODES } from 'node:http';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Response } from 'undici';
import { HalabError, usageError } from '../../util/errors.ts';
import { formatBytes } from '../../util/format-size.ts';
import { assertFreeSpace } from '../../util/free-space.ts';
import { tryReadText } from '../../util/read-file.ts';
import type { ReportProgress } from '../../util/step.ts';
import { createHttpClient, type HttpClient, PlainHttpError } from './http-client.ts';

/** A network or server failure. It is worth retrying, unlike a local error such as a full disk. */
class TransferError extends Error {}

/** How many consecutive attempts may fail without downloading anything new. */
const MAX_ATTEMPTS = 5;

interface DownloadOptions {
  readonly url: string;
  /** The destination. Existing content must come from an earlier download of the same URL. */
  readonly file: string;
  readonly reportProgress: ReportProgress;
  readonly signal?: AbortSignal | undefined;
  /** What the user should do if the download fails. It names the setting that holds the URL. */
  readonly advice?: string;
  /** Throws a PlainHttpError instead of using plain HTTP, also after a redirect. */
  readonly isHttpsOnly?: boolean;
  /** The delay between attempts. The default is two seconds. */
  readonly retryDelayMs?: number;
}

/**
 * Downloads a file. A partial download is resumed if the file on the server has not changed.
 * Honours HTTP_PROXY, HTTPS_PROXY and NO_PROXY.
 * @throws HalabError if the URL or a proxy setting is invalid, the server rejects the request, or
 * the transfer keeps failing. The partial file is kept. Errors from writing the local file are
 * rethrown unchanged.
 */
export async function downloadFile(options: DownloadOptions): Promise<void> {
  // fetch rejects credentials in a URL, and they would appear in error messages.
  const url = URL.canParse(options.url) ? new URL(options.url) : null;
  if (url === null || url.username !== '' || url.password !== '')
    throw usageError(
      'halab cannot download from a URL that is invalid or contains a user name or password.',
      options.advice ?? 'Use a URL such as http://HOST:8613/FILE.',
    );
  const client = await createHttpClient(options.isHttpsOnly);
  try {
    await downloadWithRetries(client, options);
  } finally {
    await client.close();
  }
}

async function downloadWithRetries(client: HttpClient, options: DownloadOptions): Promise<void> {
  const { url, file, signal, retryDelayMs = 2000 } = options;
  // Without range support, every attempt starts at byte 0, so only a new maximum is progress.
  let largestBytes = 0;
  for (let attempt = 1; ;) {
    try {
      return await downloadRemainder(client, options, getFileSize(file));
    } catch (error) {
      if (!(error instanceof TransferError) || signal?.aborted === true) throw error;
      attempt = getFileSize(file) > largestBytes ? 1 : attempt + 1;
      largestBytes = Math.max(largestBytes, getFileSize(file));
      if (attempt > MAX_ATTEMPTS)
        throw new HalabError('The download failed.', {
          reason: `${url}: ${error.message}`,
          next: `${options.advice ?? 'Run the same command again to resume the download.'}${getProxyAdvice(client)}`,
          cause: error,
        });
      await sleep(retryDelayMs, undefined, { signal });
    }
  }
}

/**
 * Returns a sentence to append to a download error. The sentence tells the user to check the proxy
 * environment variables. It omits their values, because a proxy URL may contain a password. Returns
 * an empty string if no proxy is configured.
 */
const getProxyAdvice = ({ hasProxy }: HttpClient): string =>
  hasProxy ? ' A proxy is configured: check HTTP_PROXY, HTTPS_PROXY and NO_PROXY.' : '';

const getFileSize = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/**
 * Returns the path of the file that stores a partial download's ETag or Last-Modified date. A
 * resumed request sends that value in the If-Range header (RFC 9110).
 */
const getResumeTokenFile = (file: string): string => `${file}.version`;

/**
 * Deletes the saved ETag or date of a partial download, so that the next attempt downloads the
 * whole file instead of resuming.
 */
const discardResumeToken = (file: string): void =>
  rmSync(getResumeTokenFile(file), { force: true });

function saveResumeToken(file: string, { headers }: Response): void {
  const version = headers.get('etag') ?? headers.get('last-modified');
  if (version === null) discardResumeToken(file);
  else writeFileSync(getResumeTokenFile(file), version);
}

/**
 * Makes one HTTP request for the missing part of a download and writes the response to the file.
 * @throws TransferError if the file is still incomplete and another attempt may help.
 */
async function downloadRemainder(
  client: HttpClient,
  { url, file, reportProgress, signal, advice }: DownloadOptions,
  existingBytes: number,
): Promise<void> {
  const version = existingBytes > 0 ? tryReadText(getResumeTokenFile(file)) : null;
  const requestedOffset = version === null ? 0 : existingBytes;
  const headers = {
    // Compression in transit would change the lengths and offsets.
    'accept-encoding': 'identity',
    ...(version === null ? {} : { range: `bytes=${requestedOffset}-`, 'if-range': version }),
  };
  const response = await client.get(url, headers, signal).catch(throwTransferError);
  const { status, body } = response;
  if (status === 416 && response.headers.get('content-range') === `bytes */${existingBytes}`)
    return;
  if (!response.ok || body === null) {
    if (status === 416) discardResumeToken(file);
    const reason = `the server responded with ${status} ${STATUS_CODES[status] ?? '(unknown status)'}`;
    if (status >= 500 || [408, 416, 429].includes(status)) throw new TransferError(reason);
    throw new HalabError('The download failed.', {
      reason: `${url}: ${reason}.`,
      next: `${advice ?? 'Check that the URL is correct.'}${getProxyAdvice(client)}`,
    });
  }
  const { offset, totalBytes } = parseBodyPosition(response);
  if (status === 206 && offset !== requestedOffset) {
    discardResumeToken(file);
    await body.cancel().catch(throwTransferError);
    throw new TransferError(
      `halab requested the part of the file that starts at byte ${requestedOffset}, but the server sent a different range`,
    );
  }
  assertFreeSpace(dirname(file), (totalBytes ?? 0) - existingBytes, 'download the file');
  // A resumed response need not repeat the version (RFC 9110, 206 Partial Content).
  if (offset === 0) saveResumeToken(file, response);
  const sizeBytes = await writeBody(body, file, offset ?? 0, (bytes) => {
    // A body without a declared size may never end, so it gets only half of the free space.
    if (bytes > (totalBytes ?? 0)) assertFreeSpace(dirname(file), bytes, 'download the file');
    reportProgress(...formatProgress(bytes, totalBytes));
  });
  if (totalBytes !== null && sizeBytes !== totalBytes)
    throw new TransferError(
      `the download ended after ${sizeBytes} bytes, but the file should have ${totalBytes} bytes`,
    );
}

/**
 * Determines which part of a file an HTTP response contains, based on the response headers. Returns
 * the position of the body within the file (`offset`) and the size of the whole file
 * (`totalBytes`). The offset is 0 unless the status is 206 (Partial Content). A value is null if
 * the headers do not provide it.
 */
function parseBodyPosition({ status, headers }: Response): {
  offset: number | null;
  totalBytes: number | null;
} {
  if (status !== 206) {
    const length = headers.get('content-length');
    return { offset: 0, totalBytes: length === null ? null : Number(length) };
  }
  const [, first, last, total] =
    /^bytes (\d+)-(\d+)\/(\d+|\*)$/i.exec(headers.get('content-range') ?? '') ?? [];
  if (first === undefined) return { offset: null, totalBytes: null };
  return { offset: Number(first), totalBytes: total === '*' ? Number(last) + 1 : Number(total) };
}

/**
 * Converts an error from `fetch` into a TransferError and throws it. The new error has the message
 * of the underlying cause, because `fetch` itself only says "fetch failed".
 * @throws HalabError instead if a TLS certificate was rejected, because a retry cannot help.
 */
function throwTransferError(error: Error): never {
  let rootCause: NodeJS.ErrnoException = error;
  while (rootCause.cause instanceof Error) rootCause = rootCause.cause;
  if (rootCause instanceof PlainHttpError) throw rootCause;
  if (/CERT|LEAF_SIGNATURE/.test(rootCause.code ?? ''))
    throw new HalabError('The download failed, because halab cannot verify a TLS certificate.', {
      reason: rootCause.message,
      next: 'If your organisation has its own certificate authority, run "export NODE_EXTRA_CA_CERTS=FILE" with its PEM file, and try again. Otherwise, check the URL and the date on this host.',
      cause: error,
    });
  throw new TransferError(rootCause.message || rootCause.code || error.message, { cause: error });
}

/**
 * Appends a response body to a file, or replaces the file if `offset` is 0. Returns the file's new
 * size in bytes.
 */
async function writeBody(
  body: AsyncIterable<Uint8Array>,
  file: string,
  offset: number,
  onProgress: (sizeBytes: number) => void,
): Promise<number> {
  const fd = openSync(file, offset > 0 ? 'a' : 'w', 0o600);
  const chunks = body[Symbol.asyncIterator]();
  let sizeBytes = offset;
  try {
    for (;;) {
      const next = await chunks.next().catch(throwTransferError);
      if (next.done === true) return sizeBytes;
      writeFileSync(fd, next.value);
      sizeBytes += next.value.length;
      onProgress(sizeBytes);
    }
  } finally {
    closeSync(fd);
    // Cancelling a failed stream rejects with the error that was already thrown above.
    await chunks.return?.().catch(() => {});
  }
}

const formatProgress = (bytes: number, totalBytes: number | null): [string, number?] =>
  totalBytes === null
    ? [formatBytes(bytes)]
    : [`${formatBytes(bytes)} of ${formatBytes(totalBytes)}`, bytes / totalBytes];

/**
 * Returns true if a string is an HTTP or HTTPS URL, and false if it is, for example, a file path.
 */
export const isUrl = (source: string): boolean => /^https?:\/\//i.test(source);

/**
 * Returns a short, stable hash of a URL. The hash is used as the name of the directory that holds
 * the partial download from that URL.
 */
export const hashUrl = (url: string): string =>
  createHash('sha256').update(url).digest('hex').slice(0, 16);
