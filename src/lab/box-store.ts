import { createHash } from 'node:crypto';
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
import { basename, dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { ExitCode, HalabError, isDiskFull, usageError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { assertGoesOn } from '../util/interruption.ts';
import { hostOf } from '../util/own-addresses.ts';
import { getBoxesDir, makeDir } from '../util/paths.ts';
import { formatShellCommand } from '../util/quote.ts';
import { inStep, type Say } from '../util/step.ts';
import { type Box, boxOf, commandFor, isBuilt, verifyBox, wantedBox } from './box.ts';
import { download, isUrl, nameOfUrl } from './box-download.ts';
import { NoBox, readBoxFile } from './box-file.ts';
import { boxPort } from './layout.ts';
import { withLock } from './lock.ts';
import { archesOf, type ProviderName, usualArch } from './providers/names.ts';

/** How boxes come from other computers and go to them. */

interface TakeOptions {
  readonly signal?: AbortSignal | undefined;
  /** SHA-256 that the file must have, hex. */
  readonly sha256?: string;
}

/**
 * Where the box of a kind is that somebody means: a computer that runs `halab box serve` becomes a URL, all else stays. A bare
 * name is no computer: a misspelt file would be fetched from whoever has that name (.box is a domain), and Vagrant runs a part of it.
 */
export function sourceOf(named: string, kind: ProviderName): string {
  const host = isIP(named) === 0 ? named : `${hostOf(named)}:${boxPort}`;
  if (existsSync(named) || !/^([\w.-]+|\[[\da-f:.]+\]):\d+$/i.test(host)) return named;
  return `http://${host}/${basename(boxOf('', kind).file)}`;
}

/**
 * Takes a box that was built elsewhere, from a file or a URL, among halab's own. It is brought here first and read then:
 * what is used is what was read.
 * @throws HalabError when it is no box, or damaged, or cannot be brought or kept. Of a download that was interrupted or broke
 * off what came stays, for the next time; of all else nothing does.
 */
export const takeBox = (source: string, emit: Emit, options: TakeOptions = {}): Promise<Box> =>
  withLock('box.take', 'taking a box', async () => {
    makeDir(getBoxesDir(), 0o755);
    const titled = {
      step: 'box-take',
      title: isUrl(source) ? 'Downloading the box' : 'Taking the box',
      outcome: ({ name }: Box) => name,
    };
    const box = await inStep(emit, titled, (say) => bringAndKeep(source, say, options));
    if (/^http:/i.test(source) && options.sha256 === undefined)
      emit({
        type: 'note',
        code: 'box-unverified',
        text: 'The box came over an open line and was compared with no --sha256, which "halab box serve" prints there. Vagrant runs a file of it on this computer: use it only if you trust that line.',
      });
    if (box.hash !== wantedBox(box.for, box.arch).hash)
      emit({
        type: 'note',
        code: 'box-of-other-version',
        text: 'The box was built by another version of halab: a lesson may miss a program in it.',
      });
    const own = usualArch(box.for);
    if (box.arch !== own)
      emit({
        type: 'note',
        code: 'box-of-other-processor',
        text: `The box is for ${box.arch}, so its machines are emulated here, some five times slower. The one for this computer: halab box build --for ${box.for} --arch ${own}`,
      });
    return box;
  });

async function bringAndKeep(source: string, say: Say, options: TakeOptions): Promise<Box> {
  const fromAfar = isUrl(source);
  const folder = join(getBoxesDir(), fromAfar ? `.coming-${nameOfUrl(source)}` : '.copying');
  const coming = join(folder, 'box');
  const { signal } = options;
  let isWhole = !fromAfar;
  /** Whether there is a part of a download, to be carried on with. */
  const stays = (): boolean => !isWhole && existsSync(coming);
  try {
    makeDir(folder);
    if (fromAfar) {
      await download({ url: source, file: coming, say, signal });
      isWhole = true;
    } else {
      say('copying it');
      await copy(source, coming, signal);
    }
    return await keep(coming, source, say, options);
  } catch (error) {
    assertGoesOn(signal, () =>
      stays()
        ? interrupted('What has come of the box is kept.', 'Carry on: the same command')
        : interrupted('Nothing of the box was kept.'),
    );
    throw error instanceof HalabError ? error : notTaken(source, error as Error, stays());
  } finally {
    if (!stays()) rmSync(folder, { recursive: true, force: true });
  }
}

/** Reads a box from its beginning to its end, and moves it to its place. */
async function keep(
  coming: string,
  source: string,
  say: Say,
  { signal, sha256 }: TakeOptions,
): Promise<Box> {
  const refused = (reason: string): HalabError =>
    new HalabError('That is no box that halab can use.', {
      reason: `${source}: ${reason}`,
      next: 'Get it again, or have it built anew there: halab box build --force',
    });
  const { size } = statSync(coming);
  const reading = {
    say: (bytes: number) => say('comparing it with its manifest', bytes / size),
    signal,
  };
  const told = await readBoxFile(coming, reading).catch((error: Error) => {
    throw error instanceof NoBox ? refused(error.message) : error;
  });
  if (sha256 !== undefined) {
    const found = await sumOfFile(coming, signal);
    if (found !== sha256.toLowerCase())
      throw refused(`it is another one: its SHA-256 is ${found}, not ${sha256}.`);
  }
  if (!archesOf(told.for).includes(told.arch))
    throw refused(
      `it is the base of a box for ${told.arch}. That is made of it by: ${commandFor(told)}`,
    );
  const box = boxOf(told.hash, told.for, told.arch);
  makeDir(dirname(box.file), 0o755);
  chmodSync(coming, 0o644);
  renameSync(coming, box.file);
  return box;
}

const interrupted = (reason: string, next = 'Begin again: the same command'): HalabError =>
  new HalabError('Interrupted.', { reason, next, exitCode: ExitCode.interrupted });

/** Copies a file. It is on the disk then, not only in memory: a stick that is full or broken has said so, and may be pulled out. */
const copy = (from: string, to: string, signal?: AbortSignal): Promise<void> =>
  pipeline(
    createReadStream(from, { highWaterMark: 1024 * 1024 }),
    createWriteStream(to, { flush: true }),
    { signal },
  );

const notTaken = (source: string, error: Error, stays: boolean): HalabError =>
  new HalabError('The box could not be taken.', {
    reason: error.message,
    next: isDiskFull(error)
      ? `Make room for ${getBoxesDir()}, then the same command${stays ? ': it carries on' : ''}`
      : `Look at it: ${formatShellCommand(['ls', '-l', isUrl(source) ? getBoxesDir() : source])}`,
    cause: error,
  });

/** SHA-256 of a file, hex. */
export async function sumOfFile(file: string, signal?: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  const reading = { highWaterMark: 1024 * 1024, signal };
  for await (const piece of createReadStream(file, reading)) hash.update(piece);
  return hash.digest('hex');
}

/**
 * Copies a box that was built here to a file, or into a folder, for another computer.
 * @returns the file and its SHA-256.
 * @throws HalabError when there is none, or it is damaged, or there is no room, or the signal aborts; nothing of the copy
 * stays then.
 */
export async function exportBox(
  box: Box,
  to: string,
  emit: Emit,
  signal?: AbortSignal,
): Promise<{ file: string; sha256: string }> {
  if (!isBuilt(box)) throw usageError('That box is not built yet.', commandFor(box));
  const isFolder = statSync(to, { throwIfNoEntry: false })?.isDirectory() === true;
  const file = resolve(isFolder ? join(to, basename(box.file)) : to);
  const part = `${file}.part`;
  return inStep(emit, { step: 'box-export', title: 'Copying the box' }, async (say) => {
    try {
      await verifyBox(box, signal);
      say('copying it', 0.3);
      await copy(box.file, part, signal);
      say('reading the copy', 0.7);
      const sha256 = await sumOfFile(part, signal);
      if (sha256 !== (await sumOfFile(box.file, signal)))
        throw new Error('What was read of the copy is not what was written.');
      renameSync(part, file);
      return { file, sha256 };
    } catch (error) {
      rmSync(part, { force: true });
      assertGoesOn(signal, () => interrupted('Nothing of the copy was kept.'));
      if (error instanceof HalabError) throw error;
      throw new HalabError('The box could not be copied.', {
        reason: (error as Error).message,
        next: `Look whether there is room: ${formatShellCommand(['df', '-h', dirname(file)])}`,
        cause: error,
      });
    }
  });
}
