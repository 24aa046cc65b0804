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
    expect(extractCommands(text)).toMatchObject([{ on: 'node1', command: 'a', flavour: null }]);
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

  it('appends a marked block to its file, unless pcs creates that file', () => {
    const file = block('on=all append=/etc/a', 'b');
    expect(extractCommands(file)).toMatchObject([
      { on: 'all', command: 'sudo tee -a /etc/a > /dev/null', input: 'b\n', flavour: null },
    ]);
    const withPcs = `${file}${block('', 'node1$ sudo pcs setup --conf=/etc/a')}`;
    expect(extractCommands(withPcs).map(({ flavour }) => flavour)).toEqual(['crmsh', 'pcs']);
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
      { on: FIRST_NODE, command: 'sudo crm configure show apache', flavour: 'crmsh' },
    ]);
  });
});

describe('code block markers', () => {
  it('are optional, as is the language', () => {
    for (const info of ['', 'sh', 'on=all', 'flavour=both', 'text on=all flavour=pcs write=/etc/a'])
      expect(findMarkerErrors(`\`\`\`${info}\n\`\`\``, defaultTopology)).toEqual([]);
  });

  it.each([
    ['flavor=pcs', /^unknown code block marker "flavor"; .* Did you mean "flavour"\?$/],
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

describe('the flavour of a command', () => {
  const text =
    block('', 'node1$ sudo pcs status') +
    block('flavour=crmsh', 'node1$ sudo tee /etc/a') +
    block('', 'node1$ sudo crm_mon -1');

  it.each(['pcs', 'crmsh'] as const)('includes %s if the block has flavour=both', (flavour) => {
    const shared = block('flavour=both', 'node1$ sudo pcs cluster sync');
    expect(extractCommandsForFlavour(shared, flavour).map(({ command }) => command)).toEqual([
      'sudo pcs cluster sync',
    ]);
  });

  it('comes from the program that it runs, or from the flavour marker', () => {
    expect(extractCommandsForFlavour(text, 'pcs').map(({ command }) => command)).toEqual([
      'sudo pcs status',
      'sudo crm_mon -1',
    ]);
    expect(extractCommandsForFlavour(text, 'crmsh').map(({ command }) => command)).toEqual([
      'sudo tee /etc/a',
      'sudo crm_mon -1',
    ]);
  });

  it('reveals which tools a text has no commands for', () => {
    expect(findFlavoursWithoutCommands(text)).toEqual([]);
    expect(findFlavoursWithoutCommands(block('', 'node1$ sudo crm_mon -1'))).toEqual([]);
    expect(findFlavoursWithoutCommands(block('', 'node1$ sudo pcs status'))).toEqual(['crmsh']);
    expect(findFlavoursWithoutCommands('Type `sudo pcs status`.')).toEqual(['pcs', 'crmsh']);
  });
});
