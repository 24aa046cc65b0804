import { constants, existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { writeFileDurably } from '../../util/durable-file.ts';
import { packageRoot } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { hasAccess, tryReadText } from '../../util/read-file.ts';

// After `npm start` in a clone, the shell has no `halab` command, although the lessons use it. This
// module installs a small launcher script on the PATH that runs halab from the clone.

/** Maps each byte to one character, so that a startup file in any encoding survives an edit. */
const BYTE_ENCODING = 'latin1';

/** The files that installing the launcher creates or changes. */
export interface InstallPaths {
  readonly file: string;
  /**
   * The shell startup file that must add the launcher's directory to PATH, or null if the directory
   * is already on the PATH.
   */
  readonly startupFile: string | null;
  /**
   * The file from which the shell loads completions on the first Tab, or null if the shell has no
   * per-user completion directory.
   */
  readonly completion: string | null;
}

/** The parts of the user's environment that determine where the shell finds commands. */
export interface ShellEnvironment {
  /** The value of $PATH. */
  readonly path: string;
  readonly home: string;
  /** The value of $SHELL. */
  readonly shell: string;
  /** The value of `process.platform`. */
  readonly platform: string;
  canWrite(dir: string): boolean;
}

/**
 * The startup file of each shell. Bash reads .bashrc in interactive non-login shells (bash(1),
 * INVOCATION), and zsh reads .zshrc in all interactive shells (zsh(1), STARTUP FILES).
 */
const startupFiles: Readonly<Record<string, string>> = { bash: '.bashrc', zsh: '.zshrc' };

/** A Bash login shell reads only the first of these files that exists. */
const loginFiles = ['.bash_profile', '.bash_login', '.profile'];

/**
 * Where each shell looks up completions by command name. Sources: the README of bash-completion,
 * and "Where to put completions" in the fish manual.
 */
const completionFiles: Readonly<Record<string, string>> = {
  bash: join('.local', 'share', 'bash-completion', 'completions', 'halab'),
  fish: join('.config', 'fish', 'completions', 'halab.fish'),
};

const COMMAND_NAME = 'halab';
const MARKER_LINE = '# Added by halab. To remove it, run `halab install-cli --remove`.';

/**
 * Chooses where to install the `halab` launcher script. This function takes the first of
 * ~/.local/bin, ~/bin and /usr/local/bin that is writable and on the PATH.
 * If none of them qualifies, it takes ~/.local/bin. That directory must then be added to the PATH,
 * so the result also contains the shell startup file to edit, such as ~/.bashrc. Returns null if a
 * startup file must be edited but halab does not recognise the user's shell.
 */
export function chooseInstallPaths(environment: ShellEnvironment): InstallPaths | null {
  const userDirs = [join(environment.home, '.local', 'bin'), join(environment.home, 'bin')];
  const pathDirs = environment.path.split(':');
  const shell = basename(environment.shell);
  const completionFile = completionFiles[shell];
  const completion = completionFile === undefined ? null : join(environment.home, completionFile);
  const dir = [...userDirs, '/usr/local/bin'].find(
    (entry) => pathDirs.includes(entry) && environment.canWrite(entry),
  );
  if (dir !== undefined) return { file: join(dir, COMMAND_NAME), startupFile: null, completion };
  const startupFile = findStartupFile(shell, environment);
  if (startupFile === undefined) return null;
  return {
    file: join(environment.home, '.local', 'bin', COMMAND_NAME),
    startupFile: join(environment.home, startupFile),
    completion,
  };
}

/**
 * Returns the name of the startup file that the shell reads in a new terminal, such as ".bashrc",
 * or undefined for an unknown shell. For Bash on macOS it is a login file such as ".bash_profile",
 * because macOS terminals start login shells.
 */
function findStartupFile(
  shell: string,
  { home, platform }: Pick<ShellEnvironment, 'home' | 'platform'>,
): string | undefined {
  if (shell !== 'bash' || platform !== 'darwin') return startupFiles[shell];
  return loginFiles.find((file) => existsSync(join(home, file))) ?? loginFiles[0];
}

/** Returns the path of the first `halab` executable on the given PATH, or null if there is none. */
export function findHalabOnPath(path: string): string | null {
  const dirs = path.split(':').filter((entry) => entry !== '');
  return dirs.map((dir) => join(dir, COMMAND_NAME)).find(isExecutableFile) ?? null;
}

const isExecutableFile = (file: string): boolean =>
  statSync(file, { throwIfNoEntry: false })?.isFile() === true && hasAccess(file, constants.X_OK);

/**
 * Returns true if the user can create files in the directory. If it does not exist yet, tests its
 * nearest existing ancestor.
 */
export function canWrite(dir: string): boolean {
  if (!existsSync(dir)) return dir !== dirname(dir) && canWrite(dirname(dir));
  return hasAccess(dir, constants.W_OK | constants.X_OK) && statSync(dir).isDirectory();
}

/**
 * Formats a shell alias that provides `halab` in the current terminal without installing anything.
 */
export const formatAlias = (node: string, program: string): string =>
  `alias halab=${formatShellCommand([formatShellCommand([node, program])])}`;

const formatLauncher = (node: string, program: string): string =>
  `#!/bin/sh\n${MARKER_LINE}\nexec ${formatShellCommand([node, program])} "$@"\n`;

/**
 * Returns true if the `halab` launcher script is installed and up to date. The script is up to date
 * if it runs the Node.js binary at the path `node` with halab's main script at the path `program`.
 * This function does not check whether the launcher is on the PATH.
 */
export const isLauncherInstalled = (
  { file }: InstallPaths,
  node: string,
  program: string,
): boolean => tryReadText(file) === formatLauncher(node, program);

/**
 * Installs the `halab` launcher script and its shell completion file. If `paths.startupFile` is
 * set, this function also adds the launcher's directory to the PATH in that shell startup file. A
 * second call changes nothing.
 * @throws Error if a file that halab did not create already exists at the launcher's path, or if a
 * file system operation fails.
 */
export function installLauncher(paths: InstallPaths, node: string, program: string): void {
  if (existsSync(paths.file) && !hasMarker(paths.file))
    throw new Error(
      `halab will not overwrite ${paths.file}, because that file was not created by halab.`,
    );
  mkdirSync(dirname(paths.file), { recursive: true });
  writeFileDurably(paths.file, formatLauncher(node, program), { mode: 0o755 });
  if (paths.completion !== null) installCompletion(paths.completion);
  if (paths.startupFile === null || addsToPath(paths.startupFile)) return;
  const before = existsSync(paths.startupFile)
    ? readFileSync(paths.startupFile, BYTE_ENCODING)
    : '';
  const gap = before === '' || before.endsWith('\n') ? '' : '\n';
  const dir = formatShellCommand([dirname(paths.file)]);
  const added = Buffer.from(`${gap}${MARKER_LINE}\nPATH=${dir}:"$PATH"\n`);
  writeFileDurably(paths.startupFile, Buffer.concat([Buffer.from(before, BYTE_ENCODING), added]));
}

/**
 * Writes a small shell completion file. The file only loads the real completion script from the
 * halab package, so completion always matches the installed halab version. The file is valid in
 * both Bash and fish.
 */
function installCompletion(file: string): void {
  // Never overwrite the user's own completion file.
  if (existsSync(file) && !hasMarker(file)) return;
  mkdirSync(dirname(file), { recursive: true });
  const script = formatShellCommand([
    join(packageRoot, 'completion', `halab.${getCompletionShell(file)}`),
  ]);
  writeFileDurably(file, `${MARKER_LINE}\ntest -r ${script} && source ${script}\n`);
}

const getCompletionShell = (file: string): string => (file.endsWith('.fish') ? 'fish' : 'bash');

const hasMarker = (file: string): boolean => readFileSync(file, 'utf8').includes(MARKER_LINE);
const addsToPath = (startupFile: string): boolean =>
  existsSync(startupFile) && hasMarker(startupFile);

/**
 * Uninstalls the `halab` launcher script, its completion files and the PATH lines in shell startup
 * files. Files and lines that halab did not add are left alone.
 * @returns The paths of the files that were changed or deleted.
 */
export function removeLauncher(environment: Pick<ShellEnvironment, 'home'>): string[] {
  const { home } = environment;
  const changed: string[] = [];
  const binDirs = [join(home, '.local', 'bin'), join(home, 'bin'), '/usr/local/bin'];
  for (const file of [
    ...binDirs.map((dir) => join(dir, COMMAND_NAME)),
    ...Object.values(completionFiles).map((entry) => join(home, entry)),
  ]) {
    if (!existsSync(file) || !hasMarker(file)) continue;
    rmSync(file);
    changed.push(file);
  }
  const startupFileNames = [...Object.values(startupFiles), ...loginFiles];
  for (const startupFile of startupFileNames.map((entry) => join(home, entry))) {
    if (!addsToPath(startupFile)) continue;
    const lines = readFileSync(startupFile, BYTE_ENCODING).split('\n');
    const remaining = lines.filter(
      (line, index) => line !== MARKER_LINE && lines[index - 1] !== MARKER_LINE,
    );
    writeFileDurably(startupFile, Buffer.from(remaining.join('\n'), BYTE_ENCODING));
    changed.push(startupFile);
  }
  return changed;
}
