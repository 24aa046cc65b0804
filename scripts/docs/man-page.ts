import type { CommandUnknownOpts as Command } from '@commander-js/extra-typings';
import { Lexer, type Token, type Tokens } from 'marked';
import { type CommandHelp, describeCommand, describeSubcommands } from './command-help.ts';

/**
 * Renders a manual page in the macros of man(7), from the commands' help and from Markdown topics.
 * Each topic becomes a section.
 */
export function renderManPage(
  program: Command,
  version: string,
  topics: readonly string[],
): string {
  const name = program.name();
  const [first = '', ...rest] = program.description().split('\n');
  return [
    '.\\" Generated from the commands and docs/help by: npx vitest run test/docs -u',
    `.TH ${name.toUpperCase()} 1 "" "${name} ${version}"`,
    '.SH NAME',
    `${name} \\- ${escapeProse(first.replace(/\.$/, ''))}`,
    '.SH SYNOPSIS',
    `.B ${name}`,
    escapeProse(program.usage()),
    '.SH DESCRIPTION',
    ...[first, ...rest].map(escapeProse),
    '.SH OPTIONS',
    ...renderParameters(describeCommand(program).parameters),
    '.SH COMMANDS',
    ...describeSubcommands(program).flatMap(renderCommand),
    ...topics.flatMap((text) => new Lexer().lex(text).flatMap((token) => renderBlock(token))),
    '',
  ]
    .join('\n')
    .replaceAll(/^(\.S[HS] .*)\n\.PP$/gm, '$1');
}

const renderCommand = ({ usage, description, parameters }: CommandHelp): string[] => [
  `.SS ${escapeCode(usage)}`,
  escapeProse(description),
  ...renderParameters(parameters),
];

/** Renders the arguments and options of a command as a tagged list. */
const renderParameters = (parameters: CommandHelp['parameters']): string[] =>
  parameters.flatMap(({ term, description }) => [
    '.TP',
    `.B ${escapeCode(term)}`,
    escapeProse(description),
  ]);

/** Converts one Markdown block to roff. Throws for Markdown that the help topics do not use yet. */
function renderBlock(token: Token): string[] {
  switch (token.type) {
    case 'space':
      return [];
    case 'heading':
      return token.depth === 1
        ? [`.SH ${renderInline(token.tokens ?? []).toUpperCase()}`]
        : [`.SS ${renderInline(token.tokens ?? [])}`];
    case 'paragraph':
      return ['.PP', renderInline(token.tokens ?? [])];
    case 'code':
      return [
        '.PP',
        '.RS 4',
        '.nf',
        ...(token.text as string).split('\n').map(escapeCode),
        '.fi',
        '.RE',
      ];
    case 'list':
      return (token as Tokens.List).items.flatMap((item) => [
        '.IP \\(bu 2',
        renderInline(
          item.tokens.flatMap((child) => ('tokens' in child ? (child.tokens ?? []) : [child])),
        ),
      ]);
    default:
      throw new Error(`The manual page does not support this Markdown: ${token.raw}`);
  }
}

const renderInline = (tokens: readonly Token[]): string =>
  guardLineStarts(
    tokens
      .map((token) => {
        if (token.type === 'codespan') return `\\fB${escapeRoff(token.text, '\\-')}\\fR`;
        if (token.type === 'text') return escapeRoff(token.text, '-');
        throw new Error(`The manual page does not support this Markdown: ${token.raw}`);
      })
      .join(''),
  );

const escapeProse = (text: string): string =>
  guardLineStarts(escapeRoff(text, '-').replaceAll(/ -(?=-|\w)/g, ' \\-'));
const escapeCode = (text: string): string => guardLineStarts(escapeRoff(text, '\\-'));

/**
 * Escapes characters that troff would typeset differently (groff_char(7), "Fundamental character
 * set").
 */
const escapeRoff = (text: string, hyphen: string): string =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', hyphen)
    .replaceAll('~', '\\(ti')
    .replaceAll('^', '\\(ha')
    .replaceAll('`', '\\(ga')
    .replaceAll("'", '\\(aq');

/** Protects lines that start with a dot or an apostrophe, which troff would treat as requests. */
const guardLineStarts = (text: string): string => text.replaceAll(/^(?=[.'])/gm, '\\&');
