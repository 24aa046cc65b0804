import { describe, expect, it } from 'vitest';
import { renderMarkdown } from '../../../src/cli/terminal/markdown.ts';
import { findMarkerErrors } from '../../../src/course/text/code-blocks.ts';
import {
  extractCommands,
  extractCommandsForFlavour,
  FIRST_NODE,
  findAssumedActiveNode,
  findFlavoursWithoutCommands,
} from '../../../src/course/text/extract-commands.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';

/** Builds a code block with the given markers. */
const block = (markers: string, ...lines: string[]): string =>
  [`\`\`\`text ${markers}`, ...lines, '```', ''].join('\n');

/** Extracts the commands as "target: command". */
const summarize = (markdown: string): string[] =>
  extractCommands(markdown).map(({ on, command }) => `${on}: ${command}`);

describe('the target of a command', () => {
  it('is the machine that the prompt names', () => {
    expect(summarize(block('', 'node2$ uptime', 'storage$ date'))).toEqual([
      'node2: uptime',
      'storage: date',
    ]);
  });

  it.each(['all', 'nodes', 'active', 'idle', 'storage'])('is set by the marker on=%s', (on) => {
    expect(summarize(block(`on=${on}`, '$ uptime'))).toEqual([`${on}: uptime`]);
  });

  it('is both nodes for a bare prompt without a marker', () => {
    expect(summarize(block('', '$ uptime'))).toEqual(['nodes: uptime']);
  });

  it('follows the marker even if the prompt names a machine', () => {
    expect(summarize(block('on=nodes', 'node1$ uptime'))).toEqual(['nodes: uptime']);
  });

  it('never depends on the surrounding sentences', () => {
    const text = `With crmsh, on both nodes:\n\n${block('', 'node1$ a')}\nThe same on node2.`;
    expect(extractCommands(text)).toMatchObject([{ on: 'node1', command: 'a' }]);
  });
});

describe('a command', () => {
  it('continues after a backslash, | and &&, and to the end of a here-document', () => {
    const lines = ['node1$ a \\', '    b |', '    c &&', '    d', 'node1$ tee f <<END', 'x', 'END'];
    expect(extractCommands(block('', ...lines)).map(({ command }) => command)).toEqual([
      'a \\\n    b |\n    c &&\n    d',
      'tee f <<END\nx\nEND',
    ]);
  });

  it('has its expected output and its crmsh input', () => {
    const session = ['node1$ sudo crm configure', 'crm(live/node1)configure# commit'];
    expect(extractCommands(block('', 'node1$ date', 'Monday', ...session))).toMatchObject([
      { command: 'date', expectedOutput: ['Monday'], input: null },
      { command: 'sudo crm configure', expectedOutput: [], input: 'commit\n' },
    ]);
  });

  it('that opens an editor gets the next block as input, on each machine', () => {
    const text = block('', 'node1$ sudo nano /etc/a', 'node2$ sudo nano /etc/a') + block('', 'b');
    expect(extractCommands(text)).toMatchObject([
      { on: 'node1', command: 'sudo tee /etc/a > /dev/null', input: 'b\n' },
      { on: 'node2', command: 'sudo tee /etc/a > /dev/null', input: 'b\n' },
    ]);
  });

  it('appends a marked block to its file', () => {
    const file = block('on=all append=/etc/a', 'b');
    expect(extractCommands(file)).toMatchObject([
      { on: 'all', command: 'sudo tee -a /etc/a > /dev/null', input: 'b\n' },
    ]);
  });

  it('is not generated for an unmarked block without prompts', () => {
    expect(extractCommands(`Write this to /etc/a:\n\n${block('', 'a b c')}`)).toEqual([]);
  });

  it('writes a marked block on the machine of the previous command', () => {
    const text = block('', 'node2$ true') + block('write=/etc/a', 'b');
    expect(extractCommands(text).at(-1)).toMatchObject({
      on: 'node2',
      command: 'sudo tee /etc/a > /dev/null',
      input: 'b\n',
    });
  });

  it('in inline code is extracted only on request', () => {
    const text = 'Or run `sudo crm configure show apache`.';
    expect(extractCommands(text)).toEqual([]);
    expect(extractCommands(text, { includeInline: true })).toMatchObject([
      { on: FIRST_NODE, command: 'sudo crm configure show apache' },
    ]);
  });
});

describe('code block markers', () => {
  it('are optional, as is the language', () => {
    for (const info of ['', 'sh', 'on=all', 'text on=all write=/etc/a'])
      expect(findMarkerErrors(`\`\`\`${info}\n\`\`\``, defaultTopology)).toEqual([]);
  });

  it.each([
    ['untill=a', /^unknown code block marker "untill"; .* Did you mean "until"\?$/],
    ['all', /^unknown code block marker "all"/],
    ['on=both', /^found on=both; expected one of node1, /],
    ['write=/a;b', /^found write=\/a;b; expected an absolute path/],
    ['write=/a append=/b', /cannot have both/],
  ])('are reported with their line if they are invalid: %s', (markers, message) => {
    expect(findMarkerErrors(`Text.\n\n${block(markers, '$ date')}`, defaultTopology)).toEqual([
      { line: 3, column: 1, message: expect.stringMatching(message) },
    ]);
  });

  it('are not displayed', () => {
    expect(renderMarkdown(block('on=all', '$ date'))).toBe(renderMarkdown('```\n$ date\n```'));
  });

  it('can declare that a text assumes node1 is the active node', () => {
    expect(findAssumedActiveNode(block('active=node1', 'node1$ date'))).toBe('node1');
    expect(
      findAssumedActiveNode(`If node1 has it:\n\n${block('', 'node1$ date')}`),
    ).toBeUndefined();
  });
});

it.each([
  ['pcs', ['sudo pcs status', 'sudo pcs cluster sync']],
  ['crmsh', ['sudo tee /etc/a', 'sudo pcs cluster sync']],
] as const)(
  'gives a user of %s their own commands, and those for everyone',
  (flavour, commands) => {
    const text = [
      `<!-- pcs -->\n${block('', 'node1$ sudo pcs status')}`,
      `<!-- crmsh -->\n${block('', 'node1$ sudo tee /etc/a')}`,
      `<!-- end -->\n${block('', 'node1$ sudo pcs cluster sync')}`,
    ].join('');
    expect(extractCommandsForFlavour(text, flavour).map(({ command }) => command)).toEqual(
      commands,
    );
  },
);

it('reveals which tools a text has no commands for', () => {
  const commands = block('', 'node1$ sudo crm_mon -1');
  expect(findFlavoursWithoutCommands(commands)).toEqual([]);
  expect(findFlavoursWithoutCommands(`<!-- pcs -->\n${commands}<!-- end -->`)).toEqual(['crmsh']);
  expect(findFlavoursWithoutCommands('Type `sudo pcs status`.')).toEqual(['pcs', 'crmsh']);
});
