import { installHalabCommand, uninstallHalabCommand } from '../../app/actions/cli-installation.ts';
import { type GlobalOptions, printText } from '../context.ts';

/** Installs the `halab` command on the user's PATH, or uninstalls it with `--remove`. */
export async function runInstallCliCommand(
  _global: GlobalOptions,
  { remove }: { remove: boolean },
): Promise<void> {
  printText(remove ? formatRemoval(uninstallHalabCommand()) : installHalabCommand());
}

const formatRemoval = (changedFiles: readonly string[]): string =>
  changedFiles.length === 0
    ? 'The "halab" command is not installed, so there is nothing to remove.'
    : `Uninstalled the "halab" command. These files were changed or deleted: ${changedFiles.join(', ')}.`;
