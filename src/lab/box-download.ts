import { createHash } from 'node:crypto';
import { closeSync, openSync, rmSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { HalabError, usageError } from '../util/errors.ts';
import { textOf } from '../util/read-file.ts';
import type { Say } from '../util/step.ts';

/** What went wrong between this computer and the other one: worth another try, where a full disk is not. */
class LineFailure extends Error {}

/** How many times in a row a download may break off without having brought anything. */
const mostTries = 5;

interface Download {
  readonly url: string;
  /** Where it goes. What is there already came earlier, of the same URL. */
  readonly file: string;
  readonly say: Say;
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds before another try. */
  readonly pause?: number;
}

/**
 * Downloads a file, from where an earlier download broke off if the other side still has the same.
 * @throws HalabError when the address is none, the other side refuses, or the line fails again and again; what came so far stays. The errors of
 * write(2).
 */
export async function download(given: Download): Promise<void> {
  const { url, file, signal, pause = 2000 } = given;
  // fetch takes no name and password in a URL.
  if (!URL.canParse(url) || new URL(url).username !== '')
    throw usageError(
      'halab cannot download from that address.',
      'Give one such as http://HOST:8613/FILE, without a name and a password in it.',
    );
  for (let tries = 1; ; ) {
    const before = sizeOf(file);
    try {
      return await bring(given, before);
    } catch (error) {
      if (!(error instanceof LineFailure) || signal?.aborted === true) throw error;
      tries = sizeOf(file) > before ? 1 : tries + 1;
      if (tries > mostTries)
        throw new HalabError('The box could not be downloaded.', {
          reason: `${url}: ${error.message}`,
          next: 'What came so far is kept: the same command carries on',
          cause: error,
        });
      await sleep(pause, undefined, { signal });
    }
  }
}

const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/** Where it is noted which version of the file a part is of: by its ETag or date (RFC 9110, If-Range). */
const versionFile = (file: string): string => `${file}.version`;

/** Brings what is missing, in one go. */
async function bring({ url, file, say, signal }: Download, before: number): Promise<void> {
  const known = textOf(versionFile(file));
  const goesOn = before > 0 && known !== null;
  const answer = await ask(
    url,
    goesOn ? { range: `bytes=${before}-`, 'if-range': known } : {},
    signal,
  );
  if (answer.status === 416 && answer.headers.get('content-range') === `bytes */${before}`) return;
  if (!answer.ok || answer.body === null) {
    if (answer.status === 416) rmSync(versionFile(file), { force: true });
    const refusal = `the other side answers ${answer.status} ${answer.statusText}`;
    if (answer.status >= 500 || answer.status === 416) throw new LineFailure(refusal);
    throw new HalabError('The box could not be downloaded.', {
      reason: `${url}: ${refusal}.`,
      next: 'Look whether the address is right',
    });
  }
  // Only 206 (Partial Content) is the rest; anything else is the whole.
  const from = answer.status === 206 ? before : 0;
  // The rest is of the version that was asked for, and need not say it again (RFC 9110, 206 Partial Content).
  if (from === 0) noteVersion(file, answer.headers);
  const length = Number(answer.headers.get('content-length') ?? Number.NaN);
  const total = Number.isNaN(length) ? null : from + length;
  const came = await write(answer.body, file, from, (bytes) => say(...progress(bytes, total)));
  if (total !== null && came !== total)
    throw new LineFailure(`it broke off after ${came} of ${total} bytes`);
}

function noteVersion(file: string, headers: Headers): void {
  const version = headers.get('etag') ?? headers.get('last-modified');
  if (version === null) rmSync(versionFile(file), { force: true });
  else writeFileSync(versionFile(file), version);
}

async function ask(
  url: string,
  headers: Record<string, string>,
  signal: AbortSignal | undefined,
): Promise<Response> {
  try {
    return await fetch(url, {
      // As it is: what a server compresses on its way has another length.
      headers: { 'accept-encoding': 'identity', ...headers },
      signal: signal ?? null,
    });
  } catch (error) {
    throw lineFailure(error);
  }
}

/** fetch says "fetch failed", and in its cause why. */
function lineFailure(error: unknown): LineFailure {
  const { message, cause } = error as Error;
  const why =
    cause instanceof Error ? cause.message || (cause as NodeJS.ErrnoException).code : null;
  return new LineFailure(why ?? message, { cause: error });
}

/** Writes what comes into a file, from a place on. @returns the bytes that the file has then. */
async function write(
  body: ReadableStream<Uint8Array>,
  file: string,
  from: number,
  tell: (bytes: number) => void,
): Promise<number> {
  const out = openSync(file, from > 0 ? 'a' : 'w', 0o600);
  const pieces = body[Symbol.asyncIterator]();
  let at = from;
  try {
    for (;;) {
      const next = await pieces.next().catch((error) => {
        throw lineFailure(error);
      });
      if (next.done === true) return at;
      for (let written = 0; written < next.value.length; )
        written += writeSync(out, next.value, written);
      at += next.value.length;
      tell(at);
    }
  } finally {
    closeSync(out);
    await pieces.return?.().catch(() => {});
  }
}

const megabytes = (bytes: number): number => Math.round(bytes / 1e6);

const progress = (bytes: number, total: number | null): [string, number?] =>
  total === null
    ? [`${megabytes(bytes)} MB`]
    : [`${megabytes(bytes)} of ${megabytes(total)} MB`, bytes / total];

/** Whether what was named is to be downloaded. */
export const isUrl = (source: string): boolean => /^https?:\/\//i.test(source);

/** A name for the folder in which a download waits to be carried on: the same for the same URL. */
export const nameOfUrl = (url: string): string =>
  createHash('sha256').update(url).digest('hex').slice(0, 16);
