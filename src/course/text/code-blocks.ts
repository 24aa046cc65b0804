import type { Topology } from '../../lab/state/topology.ts';
import { formatSuggestion } from '../model/suggest.ts';

/** Matches a line with a shell prompt, and captures the machine name (if any) and the command. */
export const shellPrompt = /^([a-z][a-z0-9-]*|)\$ ([\s\S]*)$/;

/**
 * Instructions for halab in the info string of a code fence, written as `name=value` after the
 * language: `text on=all append=/etc/hosts`. Learners never see them.
 */
export interface BlockMarkers {
  /** The machines on which the block's commands run, whatever their prompts say. */
  readonly on?: string;
  /** The block is the new content of the file at this path. */
  readonly write?: string;
  /** The block is appended to the file at this path. */
  readonly append?: string;
  /** From this task on, the lesson assumes that this node is the active node. */
  readonly active?: string;
  /** The block's last command is repeated until its output matches this extended regex. */
  readonly until?: string;
}

/** The values that each marker accepts. `path` is any absolute path, and `name` is any name. */
type MarkerValues = Readonly<Record<keyof BlockMarkers, readonly string[] | 'path' | 'name'>>;

/** The values that are valid in some course. `findMarkerErrors` narrows them to one topology. */
const markerValues: MarkerValues = {
  on: 'name',
  write: 'path',
  append: 'path',
  active: 'name',
  until: 'name',
};

/** A fenced code block, with the common indentation of its lines removed. */
export interface CodeBlock {
  readonly lines: readonly string[];
  readonly markers: BlockMarkers;
}

/** Matches a line that opens or closes a code block, and captures its info string. */
const fence = /^ *```+(.*)/;

/**
 * Splits Markdown into paragraphs and code blocks. The lines of each paragraph are joined into one
 * line. The opening ``` line of a code block may have options, such as `on=node1`. The valid
 * options are returned in the block's `markers` field. Invalid options are ignored.
 */
export function parseMarkdown(markdown: string): (string | CodeBlock)[] {
  const parts: (string | CodeBlock)[] = [];
  let paragraph: string[] = [];
  let block: { lines: string[]; markers: BlockMarkers } | null = null;
  const endParagraph = (): void => {
    if (paragraph.length > 0) parts.push(paragraph.join(' '));
    paragraph = [];
  };
  for (const line of markdown.split('\n')) {
    const [, info] = fence.exec(line) ?? [];
    if (info !== undefined) {
      endParagraph();
      if (block !== null) parts.push({ ...block, lines: dedent(block.lines) });
      block =
        block === null ? { lines: [], markers: parseInfoString(info, markerValues).markers } : null;
    } else if (block !== null) block.lines.push(line);
    else if (line.trim() === '') endParagraph();
    else paragraph.push(line.trim());
  }
  endParagraph();
  return parts;
}

/**
 * Validates the options, such as `on=node1`, on the opening ``` line of each Markdown code block,
 * and the machine names in the block's prompts. Lines and columns are 1-based.
 */
export function findMarkerErrors(
  markdown: string,
  { machines }: Topology,
): { line: number; column: number; message: string }[] {
  const names = machines.map(({ name }) => name);
  const values = {
    ...markerValues,
    on: [...names, 'nodes', 'all', 'active', 'idle'],
    active: machines.filter(({ role }) => role === 'node').map(({ name }) => name),
  };
  let isInBlock = false;
  return markdown.split('\n').flatMap((content, index) => {
    const position = { line: index + 1, column: content.search(/\S/) + 1 };
    const [, info] = fence.exec(content) ?? [];
    if (info !== undefined) {
      isInBlock = !isInBlock;
      return parseInfoString(info, values).errors.map((message) => ({ ...position, message }));
    }
    // Unlike shellPrompt, this pattern also matches invalid names such as "node-1".
    const [, name = ''] = /^\s*([\w.-]+)\$ /.exec(content) ?? [];
    if (!isInBlock || name === '' || names.includes(name)) return [];
    const message = `unknown machine in the prompt "${name}$"; expected one of ${names.join(', ')}${formatSuggestion(name, names)}`;
    return { ...position, message };
  });
}

function parseInfoString(
  info: string,
  values: MarkerValues,
): { markers: BlockMarkers; errors: string[] } {
  const markers: Record<string, string> = {};
  const errors: string[] = [];
  const attributes = info
    .trim()
    .split(/\s+/)
    // A first word without "=" is the language.
    .filter((attribute, index) => index > 0 || attribute.includes('='));
  for (const attribute of attributes) {
    const [name = '', ...rest] = attribute.split('=');
    const value = rest.join('=');
    const error = validateMarker(name, value, values);
    if (error === null) markers[name] = value;
    else errors.push(error);
  }
  if ('write' in markers && 'append' in markers)
    errors.push('a code block cannot have both a "write=" and an "append=" marker');
  return { markers, errors };
}

/**
 * Validates one option, such as `on=node1`, from the opening ``` line of a Markdown code block.
 * Returns an error message, or null if the option is valid.
 */
function validateMarker(name: string, value: string, values: MarkerValues): string | null {
  const names = Object.keys(values);
  if (!names.includes(name))
    return `unknown code block marker "${name}"; expected one of ${names.join(', ')}${formatSuggestion(name, names)}`;
  const allowed = values[name as keyof BlockMarkers];
  // The path is put into a shell command without quotes.
  if (allowed === 'path')
    return /^\/[\w./@-]+$/.test(value)
      ? null
      : `found ${name}=${value}; expected an absolute path without special characters`;
  return allowed === 'name' || allowed.includes(value)
    ? null
    : `found ${name}=${value}; expected one of ${allowed.join(', ')}${formatSuggestion(value, allowed)}`;
}

function dedent(lines: readonly string[]): string[] {
  const margin = Math.min(...lines.filter((line) => line !== '').map((line) => line.search(/\S/)));
  return lines.map((line) => line.slice(margin));
}
