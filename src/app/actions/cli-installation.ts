import { existsSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import {
  canWrite,
  chooseInstallPaths,
  findHalabOnPath,
  formatAlias,
  type InstallPaths,
  installLauncher,
  isLauncherInstalled,
  removeLauncher,
  type ShellEnvironment,
} from '../../lab/host/install-cli.ts';
import { HalabError } from '../../util/errors.ts';
import { setStartedByNpm } from '../../util/halab-command.ts';
import { getHalabHome, mainScript, makeDir } from '../../util/paths.ts';
import type { CliInstallOffer } from './lab-actions.ts';

const readShellEnvironment = (): ShellEnvironment => ({
  path: process.env.PATH ?? '',
  home: homedir(),
  shell: process.env.SHELL ?? '',
  platform: process.platform,
  canWrite,
});

/**
 * Returns the path of a file that records that the learner declined to install the `halab` command.
 */
const getDeclinedMarkerPath = (): string => join(getHalabHome(), 'no-command');

/**
 * Returns the shell command that defines a `halab` alias, for users who do not have `halab` on the
 * PATH.
 */
const getAliasCommand = (): string => formatAlias(process.execPath, mainScript);

const formatAliasHint = (): string =>
  `Define an alias in each terminal instead: ${getAliasCommand()}`;

/** Returns true if the `halab` command works in this terminal or will work in a new terminal. */
export function isHalabCommandAvailable(): boolean {
  const environment = readShellEnvironment();
  if (findHalabOnPath(environment.path) !== null) return true;
  const target = chooseInstallPaths(environment);
  return target !== null && isLauncherInstalled(target, process.execPath, mainScript);
}

/**
 * Prepares the installation of the `halab` command. Returns the files that would change, plus
 * `accept` and `decline` functions for the learner's answer. Returns null if the command is already
 * available, the learner has declined before, or the user's shell is not supported.
 */
export function offerCliInstall(): CliInstallOffer | null {
  if (isHalabCommandAvailable() || existsSync(getDeclinedMarkerPath())) return null;
  const target = chooseInstallPaths(readShellEnvironment());
  if (target === null) return null;
  return {
    files: [target.file, target.startupFile, target.completion].filter((file) => file !== null),
    aliasCommand: getAliasCommand(),
    accept() {
      const message = installLauncherAt(target);
      // Messages can suggest `halab` from now on, instead of `npm start`.
      setStartedByNpm(false);
      return message;
    },
    decline() {
      makeDir(getHalabHome());
      writeFileSync(getDeclinedMarkerPath(), '');
    },
  };
}

/**
 * Installs the `halab` command in a directory where the user's shell finds it. Returns a message
 * for the user that names the installed file.
 * @throws HalabError (exit 3) if halab cannot put the command on PATH or cannot write the files.
 */
export function installHalabCommand(): string {
  const environment = readShellEnvironment();
  const target = chooseInstallPaths(environment);
  if (target === null)
    throw new HalabError('Cannot add the halab command to your PATH.', {
      reason: `Your PATH contains no writable ~/.local/bin, ~/bin or /usr/local/bin. halab can extend PATH only for bash and zsh, but $SHELL is "${environment.shell}".`,
      next: formatAliasHint(),
    });
  return installLauncherAt(target);
}

/** Removes the `halab` command that halab installed, and returns the files that were changed. */
export const uninstallHalabCommand = (): readonly string[] =>
  removeLauncher(readShellEnvironment());

function installLauncherAt(target: InstallPaths): string {
  try {
    installLauncher(target, process.execPath, mainScript);
  } catch (cause) {
    throw new HalabError('Could not install the halab command.', {
      reason: cause instanceof Error ? cause.message : String(cause),
      next: formatAliasHint(),
      cause,
    });
  }
  return target.startupFile === null
    ? `Installed ${target.file}. You can now run halab in any shell.`
    : `Installed ${target.file} and added its directory to PATH in ${target.startupFile}. You can run halab in new terminals.`;
}
