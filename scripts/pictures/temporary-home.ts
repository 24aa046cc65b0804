import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterruptSignal } from '../../src/cli/interrupt.ts';
import { linkOrCopy, listImages } from '../../src/lab/image/store.ts';
import { waitForAbort } from '../../src/util/interruption.ts';
import { getHalabHome, getImagesDir } from '../../src/util/paths.ts';
import { type HalabTerminal, startHalab } from '../terminal/start-halab.ts';

const signal = createInterruptSignal();
const running = new Set<HalabTerminal>();

async function stopCommands(): Promise<void> {
  const terminals = [...running];
  for (const { program } of terminals) program.kill('SIGTERM');
  await Promise.all(terminals.map(({ ended }) => ended));
}
// Each command has its own terminal, so Ctrl-C does not reach it.
signal.addEventListener('abort', stopCommands);

/** Starts a halab command, which Ctrl-C or the end of `withTemporaryHome` stops. */
export function start(...args: string[]): HalabTerminal {
  signal.throwIfAborted();
  console.log(`halab ${args.join(' ')}`);
  const terminal = startHalab(args);
  running.add(terminal);
  void terminal.ended.then(() => running.delete(terminal));
  return terminal;
}

async function waitForSuccess({ ended, printed }: HalabTerminal): Promise<void> {
  if ((await ended).exitCode !== 0) throw new Error(`halab has failed:\n${printed()}`);
}

/** Runs a halab command, and throws with its output if it fails. */
export const run = (...args: string[]): Promise<void> => waitForSuccess(start(...args));

/**
 * Runs `work` with a new HALAB_HOME that has only the user's lab images. Afterwards, also after an
 * error or Ctrl-C, it deletes that directory with its default lab and its classroom.
 */
export async function withTemporaryHome(work: () => Promise<void>): Promise<void> {
  const [userHome, images] = [getHalabHome(), listImages()];
  // Hard links need the file system of the images.
  const home = mkdtempSync(join(userHome, 'pictures-'));
  process.env.HALAB_HOME = home;
  console.log(`HALAB_HOME=${home}`);
  try {
    for (const { id, dir } of images) {
      mkdirSync(join(getImagesDir(), id), { recursive: true });
      for (const file of readdirSync(dir))
        linkOrCopy(join(dir, file), join(getImagesDir(), id, file));
    }
    await Promise.race([work(), waitForAbort(signal)]);
    signal.throwIfAborted();
  } finally {
    await stopCommands();
    await waitForSuccess(startHalab(['classroom', 'destroy', '--yes']));
    await waitForSuccess(startHalab(['--lab', 'default', 'destroy', '--yes']));
    rmSync(home, { recursive: true });
  }
  // After an error, unfinished parts of `work` must not see the user's labs.
  process.env.HALAB_HOME = userHome;
}
