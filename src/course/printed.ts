import { shellQuote } from '../util/quote.ts';
import { type Flavour, flavours } from './flavours.ts';

/**
 * The commands in a lesson's Markdown, as a learner reads them: the code blocks with prompts. A prompt names the machine
 * (`node1$`). A bare `$` means the machines that the sentence before the block names: "every machine", "both nodes", or
 * "the node that ...", which is the one where the service is, or "the node without the service".
 */
export interface PrintedCommand {
  readonly on: PrintedPlace;
  readonly command: string;
  /** What is typed into the command, or into the editor that it opens. */
  readonly input: string | null;
  /** The lines that the text shows below it. */
  readonly shown: readonly string[];
  /** Whose way this is; null: it belongs to both. */
  readonly flavour: Flavour | null;
}

/** `active`: the node where the service is; `idle`: the one where it is not; `nodes` and `all` as in lesson.yaml. */
export type PrintedPlace = 'node1' | 'node2' | 'storage' | 'nodes' | 'all' | 'active' | 'idle';

const prompt = /^(node[12]|storage|)\$ ([\s\S]*)$/;
/** crmsh's own prompt, behind which the lines of a session stand. */
const crmPrompt = /^crm\([^)]*\)\w*# ([\s\S]*)$/;

/** A block of code, and the paragraph that leads to it; "" when there is none since the block before. */
interface Block {
  readonly lines: readonly string[];
  readonly paragraph: string;
}

/** All commands in code blocks, in turn; `inSentences`: those of pcs and crm too that stand in the prose between them. */
export function commandsIn(markdown: string, { inSentences = false } = {}): PrintedCommand[] {
  const found: PrintedCommand[] = [];
  for (const part of partsOf(markdown)) {
    if (typeof part === 'string') {
      found.push(...repeated(part, found));
      if (inSentences) found.push(...spoken(part, found.at(-1)?.on ?? 'node1'));
    } else if (part.lines.some((line) => prompt.test(line))) found.push(...read(part));
    else typeInto(found, part);
  }
  return found.map((one) => (isWrittenByPcs(one, found) ? { ...one, flavour: 'crmsh' } : one));
}

/** Whether a file that is written by hand is one that pcs makes by a command of the same text, and would not overwrite. */
function isWrittenByPcs({ command }: PrintedCommand, all: readonly PrintedCommand[]): boolean {
  const [, path] = /^sudo tee (?:-a )?(\S+) > \/dev\/null$/.exec(command) ?? [];
  return (
    path !== undefined &&
    all.some((other) => other.flavour === 'pcs' && other.command.includes(`=${path}`))
  );
}

/** The commands that somebody types who uses this tool. */
export const commandsFor = (markdown: string, flavour: Flavour): PrintedCommand[] =>
  commandsIn(markdown).filter((one) => one.flavour === null || one.flavour === flavour);

/** The text in turn: paragraphs, and blocks without their margin. */
function partsOf(markdown: string): (string | Block)[] {
  const parts: (string | Block)[] = [];
  let paragraph: string[] = [];
  let block: string[] | null = null;
  const endParagraph = (): void => {
    if (paragraph.length > 0) parts.push(paragraph.join(' ').replaceAll('*', ''));
    paragraph = [];
  };
  for (const line of markdown.split('\n')) {
    if (/^ *```/.test(line)) {
      endParagraph();
      if (block !== null) {
        const before = parts.at(-1);
        const paragraph = typeof before === 'string' ? before : '';
        parts.push({ lines: withoutMargin(block), paragraph });
      }
      block = block === null ? [] : null;
    } else if (block !== null) block.push(line);
    else if (line.trim() === '') endParagraph();
    else paragraph.push(line.trim());
  }
  endParagraph();
  return parts;
}

function withoutMargin(lines: readonly string[]): string[] {
  const margin = Math.min(...lines.filter((line) => line !== '').map((line) => line.search(/\S/)));
  return lines.map((line) => line.slice(margin));
}

/** The last sentence, which leads to what follows. */
const lastSentence = (paragraph: string): string =>
  paragraph.split(/(?<=[.!?)]) (?=[A-Z(])/).at(-1) ?? '';

/** How a paragraph names the machines for a bare prompt. */
const places: readonly (readonly [RegExp, PrintedPlace])[] = [
  [/\b(every|each|all) machines?\b/gi, 'all'],
  [/\b(both nodes|(every|each) node|each of them)\b/gi, 'nodes'],
  [/\bthe node (that|where|on which)\b/gi, 'active'],
  [/\bthe node without the (service|mount)\b/gi, 'idle'],
];

/** The machines that a paragraph names last; null when it names none. */
function placeIn(paragraph: string): PrintedPlace | null {
  const named = places.flatMap(([pattern, place]) =>
    [...paragraph.matchAll(pattern)].map(({ index }) => ({ index, place })),
  );
  return named.toSorted((a, b) => a.index - b.index).at(-1)?.place ?? null;
}

/** "With pcs:" before a block; else the tool that the command itself is. */
function flavourOf(command: string, paragraph: string): Flavour | null {
  const [own] = /(?<=^sudo (?:-\S+ )*)(pcs|crm)\b/.exec(command) ?? [];
  if (own !== undefined) return own === 'pcs' ? 'pcs' : 'crmsh';
  const named = new Set(lastSentence(paragraph).match(/(?<=\bwith )(pcs|crmsh)\b/gi));
  const [only] = named;
  return named.size === 1 ? (only as Flavour) : null;
}

function read({ lines, paragraph }: Block): PrintedCommand[] {
  const found: { -readonly [Key in keyof PrintedCommand]: PrintedCommand[Key] }[] = [];
  const rest = [...lines];
  const named = placeIn(paragraph);
  // "On both nodes:", and the block shows how it looks on the first.
  const leading = lastSentence(paragraph);
  const onEach =
    leading.endsWith(':') &&
    placeIn(leading) === 'nodes' &&
    !lines.some((line) => /^(node2|storage)\$ /.test(line));
  while (rest.length > 0) {
    const line = takeLine(rest);
    const last = found.at(-1);
    const [, on, command] = prompt.exec(line) ?? [];
    const [, typed] = crmPrompt.exec(line) ?? [];
    if (command !== undefined) {
      found.push({
        on: on === '' ? (named ?? 'nodes') : onEach ? 'nodes' : (on as PrintedPlace),
        command,
        input: null,
        shown: [],
        flavour: flavourOf(command, paragraph),
      });
    } else if (last === undefined) continue;
    else if (typed !== undefined) last.input = `${last.input ?? ''}${typed}\n`;
    else last.shown = [...last.shown, line];
  }
  return found.map(edited);
}

/** The next line, with those that it goes on in: after a backslash a bar or "&&", or to the end of a here-document. */
function takeLine(rest: string[]): string {
  let line = rest.shift() ?? '';
  if (!prompt.test(line) && !crmPrompt.test(line)) return line;
  while (/(\\|\||&&)$/.test(line) && rest.length > 0) line += `\n${rest.shift()}`;
  const [, end] = /<<'?(\w+)'?/.exec(line) ?? [];
  while (end !== undefined && !line.endsWith(`\n${end}`) && rest.length > 0)
    line += `\n${rest.shift()}`;
  return line;
}

/** What an editor would be given, where the text shows a resource as crmsh's editor has it. */
function edited(one: PrintedCommand): PrintedCommand {
  const text = one.shown.join('\n').trim();
  if (!/^sudo crm configure edit /.test(one.command) || text === '') return one;
  return { ...one, command: 'sudo crm configure load update -', input: `${text}\n`, shown: [] };
}

/** The commands that open an editor on a file, and how the same is written there without one. */
const editors: readonly (readonly [RegExp, string])[] = [
  [/^sudo nano (\S+)$/, 'sudo tee $1 > /dev/null'],
  [/^sudo systemctl edit (.*)$/, 'sudo systemctl edit --stdin $1'],
];

/** A block without a prompt: what is typed in the editors that were opened last, or a file that the text before it names. */
function typeInto(found: PrintedCommand[], { lines, paragraph }: Block): void {
  const input = `${lines.join('\n')}\n`;
  const last = found.at(-1);
  const editor = editors.find(([pattern]) => pattern.test(last?.command ?? ''));
  if (last !== undefined && editor !== undefined) {
    const [pattern, replacement] = editor;
    const first = found.findLastIndex(({ command }) => command !== last.command) + 1;
    for (const [index, one] of found.entries())
      if (index >= first)
        found[index] = { ...one, command: one.command.replace(pattern, replacement), input };
    return;
  }
  const path = paragraph.match(/\/(?:etc|usr|srv|var)\/[\w./@-]*\w/g)?.at(-1);
  const [verb] = /\b(write|add|put|say|as|with)\b/i.exec(lastSentence(paragraph)) ?? [];
  if (path === undefined || verb === undefined) return;
  const command = `sudo tee ${verb.toLowerCase() === 'add' ? '-a ' : ''}${path} > /dev/null`;
  const on = placeIn(paragraph) ?? last?.on ?? 'node1';
  found.push({ on, command, input, shown: [], flavour: null });
}

/** "The same on node2.": what was typed last on another machine, from its first command there on. */
function repeated(paragraph: string, found: readonly PrintedCommand[]): PrintedCommand[] {
  const [, named] = /\bthe same on (node[12]|storage|the other node)\b/i.exec(paragraph) ?? [];
  const from = found.at(-1)?.on;
  const on = named === 'the other node' ? (from === 'node1' ? 'node2' : 'node1') : named;
  if (on === undefined || from === undefined || from === on || from === 'nodes') return [];
  const first = found.findLastIndex((one) => one.on !== from) + 1;
  return found.slice(first).map((one) => ({ ...one, on: on as PrintedPlace }));
}

/** "or `sudo crm ...`" in a sentence. What it says of an editor is done by one that follows orders. */
function spoken(paragraph: string, on: PrintedPlace): PrintedCommand[] {
  const parts = paragraph.split(/`(sudo (?:pcs|crm) [^`]+)`/);
  return parts.flatMap((command, index) =>
    index % 2 === 0
      ? []
      : [
          {
            on,
            command: withOrders(command, parts[index + 1] ?? ''),
            input: null,
            shown: [],
            flavour: flavourOf(command, ''),
          },
        ],
  );
}

/** Has `crm configure edit` do what the words after it say: "add `a=b` to the line of the monitor". */
function withOrders(command: string, words: string): string {
  const [, added, operation] = /\badd `([^`]+)` to the line of the (\w+)/.exec(words) ?? [];
  if (!command.startsWith('sudo crm configure edit ') || added === undefined) return command;
  const editor = `sed --in-place ${shellQuote(`s/op ${operation} /&${added} /`)}`;
  const edit = command.replace('sudo', `sudo EDITOR=${shellQuote(editor)}`);
  // crm opens an editor in a terminal only.
  return `script --quiet --return --command ${shellQuote(edit)} /dev/null`;
}

/** The tools with which nobody can do what a text says, since it has no commands for them. */
export const withoutCommands = (markdown: string): Flavour[] => {
  const commands = commandsIn(markdown);
  const tools = new Set(commands.flatMap(({ flavour }) => flavour ?? []));
  return flavours.filter((one) => commands.length === 0 || (tools.size > 0 && !tools.has(one)));
};
