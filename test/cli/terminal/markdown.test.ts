import { readFileSync } from 'node:fs';
import stringWidth from 'fast-string-width';
import { describe, expect, it } from 'vitest';
import { renderMarkdown } from '../../../src/cli/terminal/markdown.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';

const example = readFileSync(new URL('golden/example.md', import.meta.url), 'utf8');
const ascii = createStyle({ unicode: false });

describe('a document with every kind of element', () => {
  it('renders without colour', async () => {
    await expect(renderMarkdown(example, createStyle())).toMatchFileSnapshot('golden/example.txt');
  });

  it('renders with colour', async () => {
    await expect(renderMarkdown(example, createStyle({ color: true }))).toMatchFileSnapshot(
      'golden/example.color.txt',
    );
  });

  it('renders in ASCII at 50 columns', async () => {
    const text = renderMarkdown(example, createStyle({ unicode: false, width: 50 }));
    await expect(text).toMatchFileSnapshot('golden/example.narrow.txt');
    // biome-ignore lint/suspicious/noControlCharactersInRegex: ASCII includes them.
    expect(text).toMatch(/^[\u0000-\u007f]*$/);
  });

  it.each([80, 60, 50])('fits into %d columns, except for code blocks', (width) => {
    const lines = renderMarkdown(example, createStyle({ color: true, width })).split('\n');
    const prose = lines.filter((line) => !line.includes('cidr_netmask'));
    expect(Math.max(...prose.map((line) => stringWidth(line)))).toBeLessThanOrEqual(width);
  });

  it('contains no escape sequences without colour', () => {
    expect(renderMarkdown(example, createStyle())).not.toContain('\u001b');
  });
});

describe('renderMarkdown', () => {
  it('renders inline formatting in a list', () => {
    expect(renderMarkdown('- **bold** and `code`\n- two', createStyle({ color: true }))).toBe(
      '• \u001b[1mbold\u001b[22m and \u001b[35mcode\u001b[39m\n• two',
    );
  });

  it('drops inline and block comments', () => {
    expect(renderMarkdown('a <!-- x --> b\n\n<!-- y\nz -->\n\nc', ascii)).toBe('a b\n\nc');
  });

  it('keeps colons, underscores and emoji names in code', () => {
    expect(renderMarkdown('`ocf:heartbeat:IPaddr2` and `:smile:` and a_b_c', ascii)).toBe(
      '`ocf:heartbeat:IPaddr2` and `:smile:` and a_b_c',
    );
  });

  it('shows a link as text and URL, or only once if they are the same', () => {
    expect(
      renderMarkdown('[the guide](https://example.org/a?b=1&c=2) <https://example.org>', ascii),
    ).toBe('the guide (https://example.org/a?b=1&c=2) https://example.org');
  });

  it.each(['constructor', 'toString', '__proto__'])('leaves &%s; undecoded', (name) => {
    expect(renderMarkdown(`a &${name.replaceAll('_', '\\_')}; b`, ascii)).toBe(`a &${name}; b`);
    expect(renderMarkdown(`<p>&${name};</p>`, ascii)).toBe(`&${name};`);
  });

  it('decodes entities in text but not in code', () => {
    expect(renderMarkdown('a &lt; b and `&lt;`', ascii)).toBe('a < b and `&lt;`');
  });

  it('does not show the info string of a code fence', () => {
    const text = renderMarkdown(
      '```console on=node1,node2\n$ ls\n```',
      createStyle({ color: true }),
    );
    expect(text).toBe('    \u001b[35m$ ls\u001b[39m');
  });

  it('keeps punctuation on the same line as adjacent inline code', () => {
    const text = renderMarkdown(
      'see the disk (`findmnt`).',
      createStyle({ color: true, width: 20 }),
    );
    expect(text).toBe('see the disk\n(\u001b[35mfindmnt\u001b[39m).');
  });

  it('strips escape sequences from the source', () => {
    expect(renderMarkdown('a\u001b]0;title\u0007b `\u001b[2J`', ascii)).toBe('ab ``');
  });

  it('closes each colour before the end of a line or table cell', () => {
    const text = renderMarkdown(
      `| a | b |\n|---|---|\n| **${'word '.repeat(20)}end** | x |`,
      createStyle({ color: true, width: 40 }),
    );
    for (const line of text.split('\n')) {
      expect(line.split('\u001b[1m').length).toBe(line.split('\u001b[22m').length);
    }
  });
});

it('adds no URL to a host name that starts with www', () => {
  expect(renderMarkdown('Mount www.halab.test.', ascii)).toBe('Mount www.halab.test.');
});
