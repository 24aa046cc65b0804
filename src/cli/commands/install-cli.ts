import { installHalabCommand, uninstallHalabCommand } from '../../app/actions/cli-installation.ts';
import { ExitCode } from '../../util/errors.ts';
import { type GlobalOptions, print } from '../context.ts';
import { renderText } from '../terminal/render/text.ts';

/** Installs the `halab` command on the user's PATH, or uninstalls it with `--remove`. */
export async function runInstallCliCommand(
  _global: GlobalOptions,
  { remove }: { remove: boolean },
): Promise<ExitCode> {
  print(renderText(remove ? formatRemoval(uninstallHalabCommand()) : installHalabCommand()));
  return ExitCode.success;
}

const formatRemoval = (changedFiles: readonly string[]): string =>
  changedFiles.length === 0
    ? 'The "halab" command is not installed, so there is nothing to remove.'
    : `Uninstalled the "halab" command. These files were changed or deleted: ${changedFiles.join(', ')}.`;
