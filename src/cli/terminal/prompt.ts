import { Interrupted } from '../../util/interruption.ts';
import { detectStyle, type Style } from './style.ts';

/** One entry of a menu. */
export interface Choice<T> {
  /** The letter or number that selects the entry. */
  readonly key: string;
  readonly name: string;
  readonly value: T;
}

export interface Menu<T> {
  readonly message: string;
  readonly choices: readonly Choice<T>[];
  /** The value that Enter selects without other input. */
  readonly default?: T | undefined;
}

/** The number of rows that `printPaged` has printed since the user last answered a prompt. */
let unreadRows = 0;

/** Waits for Enter if this many further rows would push unread text off the screen. */
async function makeRoom(rows: number): Promise<void> {
  if (unreadRows > 0 && unreadRows + rows > process.stdout.rows)
    await runPrompt({ type: 'input', message: 'Press Enter for more' }, { leavesNoTrace: true });
}

/**
 * Prints rendered text after an empty line, and pauses before any of it would scroll away unread.
 * The next prompt pauses too if it needs the room. The text stays whole in the scrollback.
 * @throws Interrupted on Ctrl-C or Ctrl-D.
 */
export async function printPaged(text: string): Promise<void> {
  const lines = ['', ...text.split('\n')];
  for (const [index, line] of lines.entries()) {
    // One row is for this line, and one stays free for the prompt of the next pause. A line between
    // two empty ones, such as a heading, stays with the text that follows.
    await makeRoom(lines[index - 1] === '' && lines[index + 1] === '' ? 4 : 2);
    process.stdout.write(`${line}\n`);
    unreadRows += 1;
  }
}

/**
 * Shows a menu and returns the selected value. The user types an entry's shortcut key or uses the
 * arrow keys, then presses Enter. To suit slow terminals and screen readers, the terminal cursor
 * stays on the question line, and the menu entries are erased after the answer.
 * @throws Interrupted on Ctrl-C or Ctrl-D.
 */
export async function choose<T>(menu: Menu<T>): Promise<T> {
  const choices = menu.choices.map(({ key, name, value }) => ({ key, name, short: name, value }));
  await makeRoom(choices.length + 2);
  return (await runPrompt({
    type: 'rawlist',
    message: menu.message,
    choices,
    ...(menu.default === undefined ? {} : { default: menu.default }),
  })) as T;
}

/**
 * Asks a yes/no question and returns true for yes.
 * @throws Interrupted on Ctrl-C or Ctrl-D.
 */
export async function confirm(message: string, defaultAnswer = true): Promise<boolean> {
  return (await runPrompt({ type: 'confirm', message, default: defaultAnswer })) === true;
}

async function runPrompt(
  question: Record<string, unknown>,
  { leavesNoTrace = false } = {},
): Promise<unknown> {
  unreadRows = 0;
  // Load inquirer lazily, because most commands never prompt.
  const { default: inquirer } = await import('inquirer');
  const controller = new AbortController();
  // On Ctrl-D, readline closes but inquirer would wait forever, so abort the prompt.
  const onKey = (
    _text: string | undefined,
    key: { ctrl?: boolean; name?: string } | undefined,
  ): void => {
    if (key?.ctrl === true && key.name === 'd') controller.abort();
  };
  const onEnd = (): void => controller.abort();
  process.stdin.on('keypress', onKey);
  process.stdin.once('end', onEnd);
  if (!leavesNoTrace) process.stdout.write('\n');
  try {
    const prompt = inquirer.createPromptModule({
      signal: controller.signal,
      clearPromptOnDone: leavesNoTrace,
    });
    const { answer } = (await prompt([
      { ...question, name: 'answer', theme: buildTheme(detectStyle(process.stdout)) } as never,
    ])) as { answer: unknown };
    return answer;
  } catch (error) {
    if (
      error instanceof Error &&
      ['ExitPromptError', 'AbortPromptError', 'CancelPromptError'].includes(error.name)
    )
      throw new Interrupted();
    throw error;
  } finally {
    process.stdin.off('keypress', onKey);
    process.stdin.off('end', onEnd);
  }
}

/** Builds a theme with halab's colours and symbols for the `inquirer` prompt library. */
function buildTheme(style: Style): object {
  return {
    prefix: { idle: style.accent('?'), done: style.good(style.symbols.good) },
    style: {
      answer: style.bold,
      message: style.bold,
      error: () => style.bad('That is not one of the choices.'),
      defaultAnswer: (text: string) => `(${text})`,
      help: (text: string) => text,
      highlight: style.accent,
      description: (text: string) => text,
      key: (text: string) => style.accent(`<${text}>`),
    },
  };
}
