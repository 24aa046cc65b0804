import stringWidth from 'fast-string-width';
import { describe, expect, it } from 'vitest';
import {
  createStyle,
  detectStyle,
  renderTable,
  truncate,
  wrap,
} from '../../../src/cli/terminal/style.ts';
import { stripControlChars } from '../../../src/util/sanitize.ts';
import { formatDuration } from '../../../src/util/time-format.ts';

describe('detectStyle', () => {
  const terminal = { isTTY: true, columns: 120 };

  it.each([
    ['a terminal', terminal, {}, true],
    ['no terminal', { isTTY: false }, {}, false],
    ['NO_COLOR', terminal, { NO_COLOR: '1' }, false],
    ['an empty NO_COLOR, which counts as unset', terminal, { NO_COLOR: '' }, true],
    ['FORCE_COLOR without a terminal', { isTTY: false }, { FORCE_COLOR: '1' }, true],
    ['FORCE_COLOR=0', terminal, { FORCE_COLOR: '0' }, false],
    ['a dumb terminal', terminal, { TERM: 'dumb' }, false],
  ])('detects colour support with %s', (_name, stream, env, color) => {
    expect(detectStyle(stream, env).color).toBe(color);
  });

  it.each([
    [{ LANG: 'de_DE.UTF-8' }, '✓'],
    [{ LANG: 'C.utf8' }, '✓'],
    [{ LANG: 'C' }, '+'],
    [{ LC_ALL: 'POSIX', LANG: 'de_DE.UTF-8' }, '+'],
    [{ LC_ALL: '', LC_CTYPE: 'en_US.UTF-8', LANG: 'C' }, '✓'],
  ])('picks the symbols for the locale %o', (env, symbol) => {
    expect(detectStyle(terminal, env).symbols.good).toBe(symbol);
  });

  it('uses the terminal width, up to 80 columns', () => {
    expect(detectStyle(terminal, {}).width).toBe(80);
    expect(detectStyle({ isTTY: true, columns: 50 }, {}).width).toBe(50);
    expect(detectStyle({}, {}).width).toBe(80);
  });
});

describe('wrap', () => {
  it('wraps at spaces and counts the prefix', () => {
    expect(wrap('one two three four', 11, '- ', '  ')).toBe('- one two\n  three\n  four');
  });

  it('keeps line breaks and does not split long words', () => {
    expect(wrap('a\nb 0123456789abc d', 6)).toBe('a\nb\n0123456789abc\nd');
  });

  it('counts columns, not characters', () => {
    expect(wrap('日本 日本 日本', 9)).toBe('日本 日本\n日本');
  });
});

describe('renderTable', () => {
  const long = 'a text that is far too long to stand in one line of a table in eighty columns';

  it('fits the width without losing text', () => {
    const text = renderTable(['Machine', 'What', 'Why'], [['node1', long, long]], createStyle());
    for (const line of text.split('\n')) expect(stringWidth(line)).toBeLessThanOrEqual(80);
    for (const word of long.split(' ')) expect(text).toContain(word);
  });

  it('keeps a column as wide as its longest word', () => {
    const name = 'lesson-services-and-two-lines-and-a-few-words-more';
    const [head = '', , row = ''] = renderTable(
      ['Name', 'What'],
      [[name, long]],
      createStyle(),
    ).split('\n');
    expect(row.indexOf('a text')).toBe(head.indexOf('What'));
  });

  it('aligns the columns', () => {
    expect(
      renderTable(
        ['A', 'B'],
        [
          ['one', 'x'],
          ['', 'y'],
        ],
        createStyle(),
      ),
    ).toBe('A    B\n───  ─\none  x\n     y');
  });
});

it('removes escape sequences and control characters', () => {
  expect(stripControlChars('a\u001b[2Jb\u001b]0;title\u0007c\u0007\u009b\r\nd\te\u001b')).toBe(
    'abc\nd    e',
  );
});

it('truncates by display width', () => {
  expect(truncate('waiting for ssh', 10, '…')).toBe('waiting f…');
  expect(truncate('日本語', 4, '…')).toBe('日…');
  expect(truncate('short', 10, '…')).toBe('short');
});

it.each([
  [0, '0:00'],
  [34.4, '0:34'],
  [80, '1:20'],
  [3723, '1:02:03'],
])('formats %d seconds as %s', (seconds, text) => {
  expect(formatDuration(seconds)).toBe(text);
});
