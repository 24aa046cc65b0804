import { Marked, type Tokens } from 'marked';
import { splitSession } from './extract-commands.ts';
import { tokenizeShell } from './highlight-shell.ts';
import { hasHostCommand } from './host-commands.ts';
import { isBareHostName } from './links.ts';

const escapeHtml = (text: string): string =>
  text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

const wrapInSpan = (name: string, html: string): string => `<span class="${name}">${html}</span>`;

const highlightShell = (code: string): string =>
  tokenizeShell(code)
    .map(({ kind, text }) =>
      kind === null ? escapeHtml(text) : wrapInSpan(`sh-${kind}`, escapeHtml(text)),
    )
    .join('');

function renderCode({ text, lang = '' }: Tokens.Code): string {
  if (/^(?:ba)?sh\b/.test(lang) && !/^\S*\$ /.test(text))
    return `<pre class="script"><code>${highlightShell(text)}</code></pre>\n`;
  const lines = splitSession(text.split('\n'));
  if (lines.every(({ prompt }) => prompt === null))
    return `<pre class="listing"><code>${escapeHtml(text)}</code></pre>\n`;
  const spans = lines.map(({ prompt, text: line }) =>
    prompt === null
      ? wrapInSpan('output', `${escapeHtml(line)}\n`)
      : wrapInSpan(
          'command',
          `${wrapInSpan('prompt', escapeHtml(prompt))}${wrapInSpan('input', highlightShell(line))}\n`,
        ),
  );
  return `<pre class="session"><code>${spans.join('')}</code></pre>\n`;
}

// A renderer that returns false leaves the token to marked's own renderer.
const converter = new Marked({
  // Escaping inline tags would not be enough: marked stops escaping the text after a tag like <pre>.
  tokenizer: { tag: () => undefined },
  renderer: {
    code: renderCode,
    blockquote: ({ text }) => (hasHostCommand(text) ? '' : false),
    html({ text }) {
      const visible = text.replace(/^\s*<!--[\s\S]*?-->/, '').trim();
      return visible === '' ? '' : `<p>${escapeHtml(visible)}</p>\n`;
    },
    image: ({ text }) => escapeHtml(text),
    checkbox: ({ raw }) => escapeHtml(raw),
    link(link) {
      const isLinked = /^(?:https?|mailto):/i.test(link.href) && !isBareHostName(link);
      return isLinked ? false : this.parser.parseInline(link.tokens);
    },
  },
});

/**
 * Renders a course's Markdown as HTML, in Node or in a browser. A course may be untrusted, so its
 * own HTML is shown as text, and images and links other than http(s) and mailto become text too.
 * A block quote with a halab command is left out.
 *
 * Code blocks get these classes:
 * - `pre.session` has prompts. It holds `.command` (with `.prompt` and `.input`) and `.output`.
 * - `pre.script` is a block in the language `sh`, and `pre.listing` is any other block.
 * - Shell code has `.sh-program`, `.sh-option`, `.sh-string`, `.sh-variable`, `.sh-operator` and
 *   `.sh-comment`.
 */
export const renderHtml = (markdown: string): string => converter.parse(markdown, { async: false });

/** Returns a Markdown code block that `renderHtml` highlights as a shell script. */
export function formatScriptBlock(script: string): string {
  const fence = '`'.repeat(
    Math.max(2, ...(script.match(/`+/g) ?? []).map(({ length }) => length)) + 1,
  );
  return `${fence}sh\n${script.trimEnd()}\n${fence}`;
}
