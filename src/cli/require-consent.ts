import { usageError } from '../util/errors.ts';
import { isInteractive } from '../util/tty.ts';
import type { GlobalOptions } from './context.ts';
import { confirm } from './terminal/prompt.ts';

/**
 * Asks a question unless `--yes` is given. By default, Enter means no, so that it loses no work.
 * @param commandWithYes The command that a user without a terminal must run instead.
 * @throws HalabError (exit 2) if the answer is no, or there is no terminal.
 */
export async function requireConsent(
  { yes }: GlobalOptions,
  question: string,
  commandWithYes: string,
  { defaultAnswer = false } = {},
): Promise<void> {
  if (yes) return;
  if (!isInteractive())
    throw usageError(
      `halab needs an answer, but there is no terminal to prompt in: ${question}`,
      commandWithYes,
    );
  if (!(await confirm(question, defaultAnswer))) throw usageError('Nothing was changed.');
}
