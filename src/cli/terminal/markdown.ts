import { Lexer, Marked, type RendererObject, type Token, type Tokens } from 'marked';
import { markedTerminal, type TerminalRendererOptions } from 'marked-terminal';
import { isBareHostName } from '../../course/text/links.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { createStyle, renderTable, type Style, wrap } from './style.ts';

/**
 * Renders GitHub-flavoured Markdown as terminal text, using the `marked-terminal` library. Text is
 * wrapped to the style's width, code blocks are indented but never wrapped, and HTML comments are
 * dropped.
 */
export function renderMarkdown(markdown: string, style: Style = createStyle()): string {
  return renderTokens(Lexer.lex(stripControlChars(markdown)), style);
}

function renderTokens(tokens: Token[], style: Style): string {
  const marked = new Marked(markedTerminal(getMarkedTerminalOptions(style)), {
    renderer: getRendererOverrides(style),
  });
  return marked.parser(tokens).trimEnd();
}

/**
 * Returns the options for the `marked-terminal` library. They replace the library's default colours
 * with halab's colours.
 */
function getMarkedTerminalOptions(style: Style): TerminalRendererOptions {
  const heading = (text: string): string => wrap(text, style.width).replace(/.+/g, style.heading);
  return {
    // The `reflowText` option is not used because it treats colour codes as word boundaries. That
    // separates inline code from adjacent punctuation. It also splits long paths and URLs.
    paragraph: (text: string) => wrap(text, style.width),
    text: (text: string) => decodeEntities(text.replaceAll('\n', ' ')),
    // The library would also decode entities in inline code, which must stay as written.
    unescape: false,
    emoji: false,
    showSectionPrefix: false,
    heading,
    firstHeading: heading,
    hr: () => style.symbols.line.repeat(style.width),
    strong: (text: string) => paintWords(text, style.bold),
    em: (text: string) => paintWords(text, style.italic),
    // Without colour, only the backticks show where a command ends.
    codespan: (text: string) => (style.color ? paintWords(text, style.code) : `\`${text}\``),
    // Lessons use HTML comments as markers. Only a block of HTML can contain visible text.
    html: (html: string) => {
      const visible = decodeEntities(html.replace(/<!--[\s\S]*?-->|<[^>]*>/g, '')).trim();
      return visible === '' ? '' : `${wrap(visible, style.width)}\n\n`;
    },
    del: unchanged,
    link: unchanged,
    href: unchanged,
  };
}

/**
 * Returns custom Markdown renderers for links, lists, tables, quotes and code. They replace the
 * renderers of marked-terminal 8, whose options cannot produce the layout that halab needs.
 */
function getRendererOverrides(style: Style): RendererObject {
  return {
    // The library would append an invented URL to a host name such as www.halab.test.
    link: (link) => isBareHostName(link) && link.text,
    // The library does not wrap list items, and prints their `**` and backticks literally.
    list: (list) => `${renderList(list, style)}\n\n`,
    // The library does not fit tables to the width, and colours them even with NO_COLOR.
    table: ({ header, rows }) => {
      const renderCell = (cell: Tokens.TableCell): string =>
        renderTokens([toParagraph(cell)], { ...style, width: Number.POSITIVE_INFINITY });
      const body = rows.map((row) => row.map(renderCell));
      return `${renderTable(header.map(renderCell), body, style)}\n\n`;
    },
    // The library indents a quote after wrapping it, so it overflows and looks like a code block.
    blockquote: ({ tokens }) => `${renderWithPrefix(tokens, style, `${style.symbols.bar} `)}\n\n`,
    // The library colours code only through emphasize, which is left out of the bundle because
    // it loads slowly.
    code: ({ text }) => `${text.replace(/.+/g, (line) => `    ${style.code(line)}`)}\n\n`,
  };
}

function renderList({ items, ordered, start, loose }: Tokens.List, style: Style): string {
  const firstNumber = start === '' ? 1 : start;
  const digits = String(firstNumber + items.length - 1).length;
  const separator = loose ? '\n\n' : '\n';
  const rendered = items.map((item, index) => {
    const bullet = ordered
      ? `${String(firstNumber + index).padStart(digits)}.`
      : style.symbols.bullet;
    const marker = `${bullet} ${item.task && !item.loose ? `[${item.checked ? 'x' : ' '}] ` : ''}`;
    const indent = ' '.repeat(marker.length);
    // In a tight list, marked emits the checkbox and the text without an enclosing paragraph.
    const blocks = item.tokens
      .filter(({ type }) => type !== 'checkbox')
      .map((token) => (token.type === 'text' ? toParagraph(token as Tokens.Text) : token))
      .map((token) => renderWithPrefix([token], style, indent))
      .filter((block) => block !== '');
    return marker + blocks.join(separator).slice(indent.length);
  });
  return rendered.join(separator);
}

/**
 * Renders nested Markdown, such as a quote or a list item, and starts each line with `prefix`. The
 * text is wrapped so that the lines fit the style's width including the prefix.
 */
const renderWithPrefix = (tokens: Token[], style: Style, prefix: string): string =>
  renderTokens(tokens, { ...style, width: style.width - prefix.length })
    .split('\n')
    .map((line) => (line === '' ? prefix.trimEnd() : prefix + line))
    .join('\n');

const toParagraph = ({ text, tokens = [] }: Tokens.Text | Tokens.TableCell): Tokens.Paragraph => ({
  type: 'paragraph',
  raw: text,
  text,
  tokens,
});

const unchanged = (text: string): string => text;

/**
 * Colours each word of a text separately. If the text is wrapped later, the colour then cannot
 * spill into the next line or table cell.
 */
const paintWords = (text: string, paint: (word: string) => string): string =>
  text.replace(/\S+/g, paint);

// This is a Map because a plain object would resolve `&constructor;` to an inherited property.
const entities = new Map([
  ['amp', '&'],
  ['lt', '<'],
  ['gt', '>'],
  ['quot', '"'],
  ['apos', "'"],
  ['nbsp', ' '],
]);

/**
 * Decodes the named HTML entities that lessons may use, such as `&amp;`. Other entities are left
 * unchanged.
 */
const decodeEntities = (text: string): string =>
  text.replace(/&(\w+);/g, (entity, name: string) => entities.get(name) ?? entity);
