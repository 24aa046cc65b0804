import { type Flavour, flavours } from '../model/flavours.ts';
import { type BlockMarkers, type CodeBlock, parseMarkdown, shellPrompt } from './code-blocks.ts';
import { selectFlavour } from './layers.ts';

/** A command that a lesson or hint tells the learner to run. */
export interface LessonCommand {
  readonly on: CommandTarget;
  readonly command: string;
  /** The standard input of the command, or null if it gets none. */
  readonly input: string | null;
  /** The lines that the lesson prints below the command. */
  readonly expectedOutput: readonly string[];
  /** The command is repeated until its output matches this extended regex. */
  readonly until?: string;
}

/**
 * The machines on which a command runs. `active` is the node that runs the service and `idle` is
 * every other node. `nodes` and `all` mean the same as in lesson.yaml.
 */
export type CommandTarget = NonNullable<BlockMarkers['on']>;

/** The target of a command that has no prompt and follows no other command. */
export const FIRST_NODE = 'first-node';

/** The prompt of an interactive crmsh session, such as `crm(live/node1)configure#`. */
const crmPrompt = /^crm\([^)]*\)\w*# ([\s\S]*)$/;

/**
 * Extracts the shell commands from the Markdown code blocks of a lesson or hint, in order. Each
 * command is returned with its target machines. The shell prompt (such as `node1$`) names the
 * target, unless the opening ``` line of the block has an option such as `on=node2`.
 * @param options.includeInline If true, `sudo pcs …` and `sudo crm …` commands are also extracted
 * from inline code. Such a command has the same target machines as the previous command.
 */
export function extractCommands(markdown: string, { includeInline = false } = {}): LessonCommand[] {
  let commands: LessonCommand[] = [];
  for (const part of parseMarkdown(markdown)) {
    const lastTarget = commands.at(-1)?.on ?? FIRST_NODE;
    if (typeof part === 'string') {
      if (includeInline) commands.push(...extractInlineCommands(part, lastTarget));
    } else if (part.markers.write !== undefined || part.markers.append !== undefined) {
      commands.push(buildWriteFileCommand(part, lastTarget));
    } else if (part.lines.some((line) => shellPrompt.test(line))) {
      commands.push(...parseShellSession(part));
    } else {
      commands = replaceEditorCommand(commands, part);
    }
  }
  return commands;
}

/**
 * Extracts the commands that a user of the given cluster tool (pcs or crmsh) runs in a lesson or
 * hint. Commands that are meant only for the other tool are left out.
 */
export const extractCommandsForFlavour = (markdown: string, flavour: Flavour): LessonCommand[] =>
  extractCommands(selectFlavour(markdown, flavour));

/** Lists the cluster tools whose users find no command in a text. */
export const findFlavoursWithoutCommands = (markdown: string): Flavour[] =>
  flavours.filter((flavour) => extractCommandsForFlavour(markdown, flavour).length === 0);

/**
 * Returns the node on which a lesson's text assumes the clustered service to run, or undefined. An
 * author declares it by writing `active=NODE` on the opening ``` line of a Markdown code block.
 */
export const findAssumedActiveNode = (markdown: string): string | undefined =>
  parseMarkdown(markdown).flatMap((part) =>
    typeof part === 'string' ? [] : (part.markers.active ?? []),
  )[0];

/**
 * Parses a code block that shows a terminal session. Each line with a shell prompt (`node1$ …`)
 * starts a new command. Following lines with a crmsh prompt become the standard input of that
 * command. Following lines without a prompt become the expected output of that command.
 */
function parseShellSession({ lines, markers }: CodeBlock): LessonCommand[] {
  const commands: { -readonly [Key in keyof LessonCommand]: LessonCommand[Key] }[] = [];
  const remaining = [...lines];
  while (remaining.length > 0) {
    const line = takeLogicalLine(remaining);
    const last = commands.at(-1);
    const [, machine = '', command] = shellPrompt.exec(line) ?? [];
    const [, crmInput] = crmPrompt.exec(line) ?? [];
    if (command !== undefined) {
      commands.push({
        on: markers.on ?? (machine === '' ? 'nodes' : machine),
        command,
        input: null,
        expectedOutput: [],
      });
    } else if (last === undefined) continue;
    else if (crmInput !== undefined) last.input = `${last.input ?? ''}${crmInput}\n`;
    else last.expectedOutput = [...last.expectedOutput, line];
  }
  const finalCommand = commands.at(-1);
  if (finalCommand !== undefined && markers.until !== undefined) finalCommand.until = markers.until;
  return commands.map(replaceCrmEdit);
}

/**
 * Splits the lines of a code block into commands and lines of output. `prompt` includes its trailing
 * space, and is null for output. The text of a command may have several lines.
 */
export function splitSession(lines: readonly string[]): { prompt: string | null; text: string }[] {
  const remaining = [...lines];
  const parts = [];
  while (remaining.length > 0) {
    const line = takeLogicalLine(remaining);
    const text = (shellPrompt.exec(line) ?? crmPrompt.exec(line))?.at(-1) ?? line;
    parts.push({ prompt: text === line ? null : line.slice(0, line.length - text.length), text });
  }
  return parts;
}

/**
 * Removes the next line from the `remaining` array and returns it. If the line starts a multi-line
 * shell command, the whole command is removed and returned. A command continues after a trailing
 * backslash, `|` or `&&`, and through the body of a here-document.
 */
function takeLogicalLine(remaining: string[]): string {
  let line = remaining.shift() ?? '';
  if (!shellPrompt.test(line) && !crmPrompt.test(line)) return line;
  while (/(\\|\||&&)$/.test(line) && remaining.length > 0) line += `\n${remaining.shift()}`;
  const [, delimiter] = /(?<!<)<<-? ?['"]?(\w+)/.exec(line) ?? [];
  while (delimiter !== undefined && !line.endsWith(`\n${delimiter}`) && remaining.length > 0)
    line += `\n${remaining.shift()}`;
  return line;
}

/**
 * Rewrites the interactive command `crm configure edit` so that a test can run it without an
 * editor. A lesson shows the edited resource definition below that command. The replacement
 * command, `crm configure load update -`, reads this definition from standard input. Any other
 * command is returned unchanged.
 */
function replaceCrmEdit(lessonCommand: LessonCommand): LessonCommand {
  const definition = lessonCommand.expectedOutput.join('\n').trim();
  if (!lessonCommand.command.startsWith('sudo crm configure edit ') || definition === '')
    return lessonCommand;
  return {
    ...lessonCommand,
    command: 'sudo crm configure load update -',
    input: `${definition}\n`,
    expectedOutput: [],
  };
}

/** Commands that open an editor, each with an equivalent that reads standard input instead. */
const editors: readonly (readonly [RegExp, string])[] = [
  [/^sudo nano (\S+)$/, 'sudo tee $1 > /dev/null'],
  [/^sudo systemctl edit (.*)$/, 'sudo systemctl edit --stdin $1'],
];

/**
 * Makes an editing step of a lesson non-interactive. In such a step, the lesson shows an editor
 * command (such as `sudo nano FILE`), followed by a code block with the text to type. If the last
 * entry of `commands` is an editor command, the function replaces that entry with a command that
 * writes the text directly. Otherwise it returns `commands` unchanged.
 */
function replaceEditorCommand(commands: LessonCommand[], { lines }: CodeBlock): LessonCommand[] {
  const lastCommand = commands.at(-1)?.command ?? '';
  const editor = editors.find(([pattern]) => pattern.test(lastCommand));
  if (editor === undefined) return commands;
  const replacement = { command: lastCommand.replace(...editor), input: `${lines.join('\n')}\n` };
  const firstIndex = commands.findLastIndex(({ command }) => command !== lastCommand) + 1;
  return commands.map((command, index) =>
    index < firstIndex ? command : { ...command, ...replacement },
  );
}

/**
 * Builds a `sudo tee` command that writes the text of a Markdown code block to a file. The file's
 * path comes from the option `write=PATH` or `append=PATH` on the block's opening ``` line.
 */
function buildWriteFileCommand(
  { lines, markers }: CodeBlock,
  lastTarget: CommandTarget,
): LessonCommand {
  return {
    on: markers.on ?? lastTarget,
    command: `sudo tee ${markers.write ?? `-a ${markers.append}`} > /dev/null`,
    input: `${lines.join('\n')}\n`,
    expectedOutput: [],
  };
}

function extractInlineCommands(paragraph: string, on: CommandTarget): LessonCommand[] {
  // Asterisks are Markdown emphasis.
  const spans = paragraph.replaceAll('*', '').matchAll(/`(sudo (?:pcs|crm) [^`]+)`/g);
  return [...spans].map(([, command = '']) => ({
    on,
    command,
    input: null,
    expectedOutput: [],
  }));
}
