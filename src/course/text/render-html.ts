import text2svg from 'aasvg';
import { Marked, type Tokens } from 'marked';
import { splitSession } from './extract-commands.ts';
import { tokenizeShell } from './highlight-shell.ts';
import { hasHostCommand } from './host-commands.ts';
import { splitDetail } from './layers.ts';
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

/** Matches up to 50 lines of 100 printable characters. aasvg's time grows faster than the area. */
const drawableDiagram = /^(?:\P{C}{0,100}\n){1,50}$/u;

/** The size of a picture grows with the number of its characters, by up to 350 bytes for each. */
const MAX_DIAGRAM_CHARACTERS = 1000;

/** Returns the labels and arrows of a diagram, without the lines that a screen reader would spell. */
const describeDiagram = (text: string): string =>
  text
    .replace(/<[-=]+>/g, '↔')
    .replace(/[-=+]+>/g, '→')
    .replace(/<[-=+]+/g, '←')
    .replace(/[-+=_.']{2,}|\||(?<!\S)[-+v^/\\](?!\S)/g, ' ')
    .replace(/\s+/g, ' ');

/** Inside an image, an SVG can neither run scripts, nor load files, nor style the page. */
function renderDiagram(text: string): string {
  const svg = text2svg(text, { style: {}, stretch: true, compatible: true });
  const url = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  const alt = escapeHtml(`Diagram: ${describeDiagram(text).trim()}`);
  return `<p class="picture"><img src="${url}" alt="${alt}"></p>\n`;
}

function renderCode({ text, lang = '' }: Tokens.Code): string {
  const isSmall = text.replace(/\s/g, '').length <= MAX_DIAGRAM_CHARACTERS;
  if (/^diagram\b/.test(lang) && isSmall && drawableDiagram.test(`${text}\n`))
    return renderDiagram(text);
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
    paragraph({ text, tokens }) {
      if (!text.startsWith('**Your task:**')) return false;
      return `<p class="goal">${this.parser.parseInline(tokens)}</p>\n`;
    },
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
 * A block quote with a halab command is left out. A task's goal becomes `p.goal`, and the text after
 * `<!-- detail -->` becomes a closed `details.detail`.
 *
 * Code blocks get these classes:
 * - `pre.session` has prompts. It holds `.command` (with `.prompt` and `.input`) and `.output`.
 * - `p.picture` holds the image of a block in the language `diagram`, unless that is too large.
 * - `pre.script` is a block in the language `sh`, and `pre.listing` is any other block.
 * - Shell code has `.sh-program`, `.sh-option`, `.sh-string`, `.sh-variable`, `.sh-operator` and
 *   `.sh-comment`.
 */
export function renderHtml(markdown: string): string {
  const { main, detail } = splitDetail(markdown);
  const html = converter.parse(main, { async: false });
  if (detail === '') return html;
  const body = converter.parse(detail, { async: false });
  return `${html}<details class="detail"><summary>More detail</summary>\n${body}</details>\n`;
}

/** Returns a Markdown code block that `renderHtml` highlights as a shell script. */
export function formatScriptBlock(script: string): string {
  const fence = '`'.repeat(
    Math.max(2, ...(script.match(/`+/g) ?? []).map(({ length }) => length)) + 1,
  );
  return `${fence}sh\n${script.trimEnd()}\n${fence}`;
}
