import type { Command } from 'commander';
import { ExitCode, usageError } from '../../util/errors.ts';
import { renderMarkdown } from '../terminal/markdown.ts';
import { styleOf } from '../terminal/style.ts';
import { type GlobalOptions, say } from './context.ts';
import { commandCalled } from './define/kit.ts';
import { topics, topicText } from './topics.ts';

/** Shows the text on a topic, or the help of a command of that program. */
export const helpOn =
  (program: Command) =>
  async (_global: GlobalOptions, words: readonly string[]): Promise<ExitCode> => {
    const topic = words.length === 1 ? topics.find((one) => one === words[0]) : undefined;
    if (topic !== undefined) {
      say(renderMarkdown(topicText(topic).trim(), styleOf(process.stdout)));
      return ExitCode.success;
    }
    const command = commandCalled(program, words);
    if (command === undefined)
      throw usageError(`There is no help on "${words.join(' ')}".`, 'halab help');
    command.outputHelp();
    return ExitCode.success;
  };
