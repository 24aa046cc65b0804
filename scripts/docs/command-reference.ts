import type { CommandUnknownOpts as Command } from '@commander-js/extra-typings';
import { type CommandHelp, describeCommand, describeSubcommands } from './command-help.ts';

/** Renders the help of all commands as the Markdown page docs/reference/commands.md. */
export function renderCommandReference(program: Command): string {
  const root = describeCommand(program);
  const blocks = [
    '# Commands',
    '<!-- Generated from the command definitions by: npx vitest run test/docs -u -->',
    escapeText(root.description),
    'In a clone, `npm start -- COMMAND` is the same as `halab COMMAND`. These options apply to every\ncommand:',
    ...renderParameters(root),
    ...describeSubcommands(program).flatMap((command) => [
      `## ${command.name}`,
      escapeText(command.description),
      `\`\`\`text\n${command.usage}\n\`\`\``,
      ...renderParameters(command),
    ]),
  ];
  return `${blocks.join('\n\n')}\n`;
}

/** Renders a command's arguments and options as one table, or as no block if it has none. */
function renderParameters({ parameters }: CommandHelp): string[] {
  const rows = parameters.map(({ term, description }) =>
    [`\`${term}\``, escapeText(description).replaceAll('\n', ' ')]
      .map((cell) => cell.replaceAll('|', '\\|'))
      .join(' | '),
  );
  const lines = ['Argument or option | Description', '--- | ---', ...rows];
  return rows.length === 0 ? [] : [lines.map((line) => `| ${line} |`).join('\n')];
}

/** Escapes `<`, which Markdown would take for the start of an HTML tag. */
const escapeText = (text: string): string => text.replaceAll('<', '&lt;');
