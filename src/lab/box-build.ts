import { spawn } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type BuildPlace, buildFolder, buildPlaces } from '../util/build-place.ts';
import { isRunning } from '../util/command-line.ts';
import { sumOfFiles } from '../util/disk-use.ts';
import { ExitCode, HalabError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { assertGoesOn, onAbort } from '../util/interruption.ts';
import { runLocally } from '../util/local-runner.ts';
import { readLocale } from '../util/locale.ts';
import { openLogFile } from '../util/log-file.ts';
import { unescapeOctal } from '../util/octal.ts';
import { isOwn, makeOwnFolder } from '../util/own-folder.ts';
import { getBoxesDir, makeDir, vagrantDir, vagrantHome } from '../util/paths.ts';
import {
  endMarked,
  isStill,
  markOf,
  markWord,
  type ProcessMark,
  parseMark,
  readMark,
  sendSignal,
} from '../util/process.ts';
import { formatShellCommand } from '../util/quote.ts';
import { textOf } from '../util/read-file.ts';
import { inStep, type Say } from '../util/step.ts';
import { type Box, commandFor, isBuilt, takesBaseBox, wantedBox } from './box.ts';
import { ownArch } from './providers/names.ts';

/** How boxes are built. It takes Linux: elsewhere they come from a computer that has it. */

const buildScript = join(vagrantDir, 'box', 'build.sh');
const packScript = join(vagrantDir, 'disk', 'pack.sh');

/** What a person calls that for which a box is packed. */
const titles = {
  libvirt: 'libvirt',
  virtualbox: 'VirtualBox',
  vmware: 'VMware',
  qemu: 'QEMU',
} as const;

/** How a kind of box is made, apart from where. */
interface Making {
  readonly title: string;
  readonly script: string;
  readonly words: readonly string[];
  /** Seconds that it takes where none has been made yet. */
  readonly usualSeconds: number;
}

const baseOf = ({ arch }: Box): Box => wantedBox('rootless', arch);

const makingOf = (box: Box): Making =>
  takesBaseBox(box.for)
    ? {
        title: `Building the base box${box.arch === 'amd64' ? '' : ` for ${box.arch}`} from Debian packages (once)`,
        script: buildScript,
        words: ['--arch', box.arch],
        usualSeconds: box.arch === ownArch() ? 300 : 900,
      }
    : {
        title: `Packing the base box for ${titles[box.for]} (once)`,
        script: packScript,
        words: ['--for', box.for, '--base', baseOf(box).file, '--hash', box.hash],
        usualSeconds: 120,
      };

/** Where it stands how long the last one took here, in seconds. */
const lastSecondsFile = ({ for: kind, arch }: Box): string =>
  join(
    getBoxesDir(),
    `last-build-seconds${takesBaseBox(kind) ? '' : `-${kind}`}${arch === 'amd64' ? '' : `-${arch}`}`,
  );

/**
 * Builds the box unless it is there, and before it the base box that it is made of.
 * @throws HalabError when the build fails or is interrupted; what it had made is removed. Also where boxes cannot be built.
 */
export async function buildBox(
  box: Box,
  emit: Emit,
  options: { force?: boolean; signal?: AbortSignal | undefined } = {},
): Promise<void> {
  if (isBuilt(box) && options.force !== true) return;
  if (process.platform !== 'linux')
    throw new HalabError('Boxes are built on Linux alone.', {
      reason: "It takes Debian's own tools.",
      next: 'Bring one from a Linux computer: halab help boxes',
    });
  if (!takesBaseBox(box.for)) await buildBox(baseOf(box), emit, { ...options, force: false });
  const work = await freshWorkFolder();
  const output = join(getBoxesDir(), box.hash);
  makeDir(output, 0o755);
  // Of a build that was killed.
  for (const left of readdirSync(output).filter((name) => name.startsWith('.partial.'))) {
    rmSync(join(output, left), { recursive: true });
  }
  const making = makingOf(box);
  const last = textOf(lastSecondsFile(box));
  const titled = {
    step: 'box',
    title: making.title,
    estimateSeconds: last === null ? making.usualSeconds : Number(last),
    outcome: () => `${Math.round(statSync(box.file).size / 1e6)} MB`,
  };
  await inStep(emit, titled, async (say) => {
    const started = performance.now();
    const log = join(output, 'build-output.log');
    const { exitCode, fault } = await runBuild(making, { output, work, log }, say, options.signal);
    if (exitCode !== 0 || !isBuilt(box)) {
      assertGoesOn(options.signal, () => interruptedBuild(box));
      const said = (textOf(log) ?? '').trim().split('\n').slice(-8).join('\n');
      throw new HalabError('The box could not be built.', {
        reason: [said, fault, `All that the build said: ${log}`]
          .filter((text) => text !== null && text !== '')
          .join('\n'),
        next: `halab doctor, then: ${commandFor(box)}`,
      });
    }
    const seconds = Math.round((performance.now() - started) / 1000);
    writeFileSync(lastSecondsFile(box), String(seconds));
  });
}

const interruptedBuild = (box: Box): HalabError =>
  new HalabError('Interrupted. What the build had made so far is removed.', {
    next: `Begin it again: ${commandFor(box)}`,
    exitCode: ExitCode.interrupted,
  });

/** Runs the build's script to its end, and removes what it worked in. `fault`: why its log is not whole; null when it is. */
async function runBuild(
  { script, words }: Making,
  { output, work, log }: { output: string; work: string; log: string },
  say: Say,
  signal: AbortSignal | undefined,
): Promise<{ exitCode: number | null; fault: string | null }> {
  const said = openLog(log);
  const child = spawn('bash', [script, ...words, '--output', output, '--work', work], {
    env: { ...process.env, ...readLocale },
    stdio: ['ignore', 'pipe', said.file],
    detached: true,
  });
  const mark = child.pid === undefined ? null : markOf(child.pid);
  if (mark !== null) writeFileSync(join(work, 'pid'), markWord(mark));
  const forget = onAbort(signal, () => {
    // The group: the build's own children too.
    if (child.pid !== undefined) sendSignal(-child.pid, 'SIGTERM');
  });
  const { stdout } = child;
  if (stdout === null) throw new Error('a build without a pipe');
  createInterface({ input: stdout }).on('line', (line) => {
    const match = /^@@progress (\d+) (.*)$/.exec(line);
    if (match === null) said.write(`${line}\n`);
    else say(match[2] ?? '', Number(match[1]) / 100);
  });
  try {
    const exitCode = await new Promise<number | null>((resolve, reject) => {
      child.once('error', reject);
      child.once('close', resolve);
    });
    return { exitCode, fault: said.fault() };
  } finally {
    forget();
    closeSync(said.file);
    await removeBuild(work);
  }
}

/** A log that a program writes to, and halab beside it. A disk that is full ends neither: the fault is told at the end. */
export function openLog(name: string): {
  /** Descriptor for the program. */
  readonly file: number;
  write(text: string): void;
  /** Why something could not be written, in a sentence; null when all was. */
  fault(): string | null;
} {
  const file = openLogFile(name, 'anew');
  let fault: string | null = null;
  return {
    file,
    write(text) {
      try {
        writeSync(file, text);
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        if (code === undefined) throw error;
        fault ??= `The log could not be written to the end: ${message}`;
      }
    },
    fault: () => fault,
  };
}

/**
 * A folder for a build to work in; those of builds that were killed are removed, and the builds ended.
 * @throws HalabError when nowhere is a place for it, or another user has taken ours.
 */
async function freshWorkFolder(): Promise<string> {
  // First, for what they have left may be what takes the room.
  for (const place of buildPlaces()) await endKilledBuilds(buildFolder(place));
  const places = buildPlaces();
  const place = places.find(({ wrong }) => wrong === null);
  if (place === undefined) throw noPlace(places);
  const all = buildFolder(place);
  // Not to be listed: the settings for apt that a build works with may hold a proxy's password.
  makeOwnFolder(all, 0o711, 'halab builds the box there');
  // By its name, so that there is no moment in which nobody could tell whose it is.
  const self = markOf(process.pid);
  if (self === null) throw new Error('this very process cannot be found');
  const mine = join(all, markWord(self));
  mkdirSync(mine);
  chmodSync(mine, 0o711);
  return mine;
}

/** Ends the builds of halabs that are gone, in a folder that holds one for each build, and removes what they left. */
export async function endKilledBuilds(all: string): Promise<void> {
  // What others have put there is not looked at.
  if (!isOwn(all)) return;
  for (const entry of readdirSync(all)) {
    const halab = parseMark(entry);
    // An older halab wrote its bare id: whose that is now nobody knows, and what may be at work is left alone.
    const mayWork = halab === null ? isRunning(Number(entry), 'node') : isStill(halab);
    if (mayWork && (halab?.pid ?? Number(entry)) !== process.pid) continue;
    const build = readMark(join(all, entry, 'pid'));
    if (build !== null) await endBuild(build);
    await removeBuild(join(all, entry));
  }
}

/** Ends a build, and what it has started: that lives on where the build's own script was killed. */
async function endBuild(build: ProcessMark): Promise<void> {
  await endMarked(build);
  // The script leads a group of its own, and no other process gets its id as long as anybody is in that group.
  if (markOf(build.pid) === null) sendSignal(-build.pid, 'SIGKILL');
}

/** Takes off what a root's build has mounted below its folder (/proc, /sys and more, for the packages' scripts). */
async function unmountBelow(folder: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const places = (textOf('/proc/self/mounts') ?? '')
    .split('\n')
    .map((line) => unescapeOctal(line.split(' ')[1] ?? ''))
    .filter((place) => place.startsWith(`${folder}/`));
  // What was mounted last may lie in what was mounted before.
  for (const place of places.reverse()) {
    const { exitCode, stderr } = await runLocally(['umount', '--lazy', place]);
    if (exitCode !== 0)
      throw new HalabError('What a build has left cannot be removed.', {
        reason: stderr.trim(),
        next: `${formatShellCommand(['umount', place])}, then the same command again`,
      });
  }
}

/** Removes what a build has left, as the build's own users where the files are theirs. */
async function removeBuild(folder: string): Promise<void> {
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  await unmountBelow(folder);
  try {
    remove();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EACCES' && code !== 'EPERM') throw error;
    await runLocally(['mmdebstrap', '--unshare-helper', 'rm', '-rf', folder]);
    remove();
  }
}

const noPlace = (places: readonly BuildPlace[]): HalabError =>
  new HalabError('There is no place in which the box can be built.', {
    reason: places.map(({ folder, wrong }) => `${folder}: ${wrong}.`).join('\n'),
    next: 'Mend one of these, or name another folder: TMPDIR=FOLDER halab box build',
  });

/** Removes everything that building left behind, and the boxes; returns the bytes that the boxes took. */
export async function removeBoxes(): Promise<number> {
  let freed = 0;
  for (const folder of [getBoxesDir(), vagrantHome()]) {
    if (!existsSync(folder)) continue;
    freed += sumOfFiles(folder, ({ size }) => size);
    rmSync(folder, { recursive: true, force: true });
  }
  for (const place of buildPlaces()) {
    if (isOwn(buildFolder(place))) await removeBuild(buildFolder(place));
  }
  return freed;
}
