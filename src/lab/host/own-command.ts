import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { mayRun } from '../../util/build-place.ts';
import { packageRoot } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { textOf } from '../../util/read-file.ts';

// After `npm start` on a clone no shell knows the command `halab` that lessons and errors speak of. A small script in
// a folder where the shell looks makes them true; it holds nothing but the way to this clone.

/** Where the command can be put. */
export interface CommandPlace {
  readonly file: string;
  /** A file that the shell reads at its start and in which the folder has to be named first; null: the shell looks there already. */
  readonly startFile: string | null;
  /** What the shell reads when Tab is first pressed after the command; null: it looks in no folder of the user's own. */
  readonly completion: string | null;
}

/** What of the user's environment decides where a shell looks for commands. */
export interface ShellSurroundings {
  /** $PATH */
  readonly path: string;
  readonly home: string;
  /** $SHELL */
  readonly shell: string;
  /** process.platform */
  readonly platform: string;
  canWrite(folder: string): boolean;
}

/** Bash reads it in each interactive shell that is no login shell (bash(1), INVOCATION), zsh in each (zsh(1), STARTUP FILES). */
const startFiles: Readonly<Record<string, string>> = { bash: '.bashrc', zsh: '.zshrc' };

/** Of these a login shell of bash reads the first that is there, and no other. */
const loginFiles = ['.bash_profile', '.bash_login', '.profile'];

/** Where a shell finds a command's completion by its name: bash with the package bash-completion (its README), fish (its manual, "Where to put completions"). */
const completionFiles: Readonly<Record<string, string>> = {
  bash: join('.local', 'share', 'bash-completion', 'completions', 'halab'),
  fish: join('.config', 'fish', 'completions', 'halab.fish'),
};

const name = 'halab';
const mark = '# Made by halab for its command; `halab command --remove` takes it away.';

/**
 * The place for the command: a folder of the user's own in which the shell looks, or the computer's for root; else
 * ~/.local/bin, which a start file has to name. null for a shell whose start file halab does not know.
 */
export function placeForCommand(around: ShellSurroundings): CommandPlace | null {
  const own = [join(around.home, '.local', 'bin'), join(around.home, 'bin')];
  const searched = around.path.split(':');
  const shell = basename(around.shell);
  const byName = completionFiles[shell];
  const completion = byName === undefined ? null : join(around.home, byName);
  const folder = [...own, '/usr/local/bin'].find(
    (one) => searched.includes(one) && around.canWrite(one),
  );
  if (folder !== undefined) return { file: join(folder, name), startFile: null, completion };
  const startFile = startFileOf(shell, around);
  if (startFile === undefined) return null;
  return {
    file: join(around.home, '.local', 'bin', name),
    startFile: join(around.home, startFile),
    completion,
  };
}

/** What a new terminal's shell reads; undefined for a shell that halab does not know. A Mac's terminals start login shells. */
function startFileOf(
  shell: string,
  { home, platform }: Pick<ShellSurroundings, 'home' | 'platform'>,
): string | undefined {
  if (shell !== 'bash' || platform !== 'darwin') return startFiles[shell];
  return loginFiles.find((file) => existsSync(join(home, file))) ?? loginFiles[0];
}

/** The file that a shell would run as `halab`; null when it finds none. */
export function findCommand(path: string): string | null {
  for (const folder of path.split(':').filter((one) => one !== '')) {
    const file = join(folder, name);
    if (isProgram(file)) return file;
  }
  return null;
}

const isProgram = (file: string): boolean =>
  statSync(file, { throwIfNoEntry: false })?.isFile() === true && mayRun(file);

/** Whether files may be made in a folder, which may itself have to be made first. */
export function canWrite(folder: string): boolean {
  if (!existsSync(folder)) return folder !== dirname(folder) && canWrite(dirname(folder));
  try {
    accessSync(folder, constants.W_OK | constants.X_OK);
    return statSync(folder).isDirectory();
  } catch {
    return false;
  }
}

/** What makes the command work in one terminal without any of this. */
export const aliasFor = (node: string, program: string): string =>
  `alias halab=${formatShellCommand([formatShellCommand([node, program])])}`;

const scriptFor = (node: string, program: string): string =>
  `#!/bin/sh\n${mark}\nexec ${formatShellCommand([node, program])} "$@"\n`;

/** Whether the command is there already, and runs that very program: terminals that were open before do not find it yet. */
export const isPut = ({ file }: CommandPlace, node: string, program: string): boolean =>
  textOf(file) === scriptFor(node, program);

/**
 * Puts the command there. Made again it changes nothing more.
 * @throws the error of the file system; Error when a file of that name is not halab's.
 */
export function putCommand(place: CommandPlace, node: string, program: string): void {
  if (existsSync(place.file) && !isOurs(place.file))
    throw new Error(`${place.file} is there already, and is not halab's.`);
  mkdirSync(dirname(place.file), { recursive: true });
  writeFileSync(place.file, scriptFor(node, program), { mode: 0o755 });
  if (place.completion !== null) putCompletion(place.completion);
  if (place.startFile === null || namesIt(place.startFile)) return;
  const before = existsSync(place.startFile) ? readFileSync(place.startFile, 'utf8') : '';
  const gap = before === '' || before.endsWith('\n') ? '' : '\n';
  const folder = formatShellCommand([dirname(place.file)]);
  writeFileSync(place.startFile, `${before}${gap}${mark}\nPATH=${folder}:"$PATH"\n`);
}

/** Has the shell read its completion where halab is, so that it is always of this halab; bash and fish both understand it. */
function putCompletion(file: string): void {
  // Somebody's own is left to them.
  if (existsSync(file) && !isOurs(file)) return;
  mkdirSync(dirname(file), { recursive: true });
  const script = formatShellCommand([join(packageRoot, 'completion', `halab.${shellOf(file)}`)]);
  writeFileSync(file, `${mark}\ntest -r ${script} && source ${script}\n`);
}

const shellOf = (file: string): string => (file.endsWith('.fish') ? 'fish' : 'bash');

const isOurs = (file: string): boolean => readFileSync(file, 'utf8').includes(mark);
const namesIt = (startFile: string): boolean => existsSync(startFile) && isOurs(startFile);

/** Takes away what putCommand made, and nothing else. @returns the files that were changed or removed. */
export function removeCommand(around: Pick<ShellSurroundings, 'home'>): string[] {
  const { home } = around;
  const changed: string[] = [];
  const commands = [join(home, '.local', 'bin'), join(home, 'bin'), '/usr/local/bin'];
  for (const file of [
    ...commands.map((folder) => join(folder, name)),
    ...Object.values(completionFiles).map((one) => join(home, one)),
  ]) {
    if (!existsSync(file) || !isOurs(file)) continue;
    rmSync(file);
    changed.push(file);
  }
  const started = [...Object.values(startFiles), ...loginFiles];
  for (const startFile of started.map((one) => join(home, one))) {
    if (!namesIt(startFile)) continue;
    const lines = readFileSync(startFile, 'utf8').split('\n');
    const kept = lines.filter((line, at) => line !== mark && lines[at - 1] !== mark);
    writeFileSync(startFile, kept.join('\n'));
    changed.push(startFile);
  }
  return changed;
}
