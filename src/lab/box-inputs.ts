import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mayRun } from '../util/build-place.ts';

/**
 * What in a folder of inputs decides nothing: records of what a build got, the proof, and texts. build.sh leaves out the
 * same.
 */
const isBeside = (path: string): boolean =>
  /(^|\/)(packages\.lock|verify\.sh)$/.test(path) || path.endsWith('.md');

const sha256 = (content: string | Buffer): string =>
  createHash('sha256').update(content).digest('hex');

/** A file that a box is made from. */
export interface BoxInput {
  /** Below the folder of the inputs, such as "./build.sh". */
  readonly path: string;
  /** As the system says, which build.sh asks too: on a disk of Windows' (WSL) every file is one, on one that is mounted noexec none. */
  readonly isProgram: boolean;
  readonly sha256: string;
}

/** The files in a folder that decide what a box is, by their names. */
export const inputsIn = (folder: string): BoxInput[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((file) => `.${file.slice(folder.length)}`)
    .filter((path) => !isBeside(path))
    .sort((one, other) => (one < other ? -1 : 1))
    .map((path) => {
      const file = join(folder, path);
      return { path, isProgram: mayRun(file), sha256: sha256(readFileSync(file)) };
    });

/** A line for each input in a folder: its bytes' hash, whether it is a program, its name. */
const listOf = (folder: string): string =>
  inputsIn(folder)
    .map(({ path, isProgram, sha256 }) => `${sha256} ${isProgram ? 'program' : 'file'} ${path}\n`)
    .join('');

/**
 * The hash of a base box, hex: of its inputs and its processor. The same as `build.sh --print-hash` says, which a box has in
 * it, but without a shell: a Mac has the box of another computer.
 */
export const hashOfBase = (folder: string, arch: string): string =>
  sha256(`${listOf(folder)}${arch}\n`);

/** The hash of a box that is made of another one's, from inputs of its own, for one kind of machines. */
export const hashOfPacked = (base: string, folder: string, kind: string): string =>
  sha256([base, listOf(folder), kind].join('\n'));
