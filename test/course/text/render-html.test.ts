import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseMarkdown } from '../../../src/course/text/code-blocks.ts';
import { splitSession } from '../../../src/course/text/extract-commands.ts';
import { tokenizeShell } from '../../../src/course/text/highlight-shell.ts';
import { formatScriptBlock, renderHtml } from '../../../src/course/text/render-html.ts';
import { lessonsDir } from '../../../src/util/paths.ts';
import { attacks } from '../../e2e/web/hostile-course.ts';

it('separates the prompt, the command and the output', () => {
  expect(renderHtml('```text on=all\nnode1$ id\n<root>\n```')).toBe(
    '<pre class="session"><code><span class="command"><span class="prompt">node1$ </span>' +
      '<span class="input"><span class="sh-program">id</span></span>\n</span>' +
      '<span class="output">&#60;root&#62;\n</span></code></pre>\n',
  );
});

it.each([
  'a \\\n  b |\n  c',
  "tee f <<'END'\n$ no prompt\n\n  x\nEND",
  'tee f << "END"\nx\nEND',
  'cat <<<word',
])('finds the end of the command %j', (text) => {
  expect(splitSession(`$ ${text}\nout`.split('\n'))).toEqual([
    { prompt: '$ ', text },
    { prompt: null, text: 'out' },
  ]);
});

it('finds programs by their position, but not in a here-document', () => {
  const tokens = tokenizeShell('sudo pcs a \\\n b 2>&1 | tee "x; y" <<END\nls\nEND\nid # c; d');
  const programs = tokens.filter(({ kind }) => kind === 'program').map(({ text }) => text);
  expect(programs).toEqual(['sudo', 'pcs', 'tee', 'id']);
});

it('yields a complete shell command for every prompt in the built-in courses', {
  tags: 'slow',
}, () => {
  const commands = readdirSync(lessonsDir, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(md|yaml)$/.test(path))
    .flatMap((path) => parseMarkdown(readFileSync(join(lessonsDir, path), 'utf8')))
    .flatMap((part) => (typeof part === 'string' ? [] : splitSession(part.lines)))
    .flatMap(({ prompt, text }) => (prompt?.endsWith('$ ') ? text : []));
  expect(commands.length).toBeGreaterThan(500);
  for (const command of commands)
    expect(
      tokenizeShell(command)
        .map(({ text }) => text)
        .join(''),
    ).toBe(command);
  const parseEach = 'while IFS= read -rd "" c; do bash -nc "$c" || echo "$c" >&2; done';
  const input = `${[...new Set(commands)].join('\0')}\0`;
  expect(spawnSync('bash', ['-c', parseEach], { input, encoding: 'utf8' }).stderr).toBe('');
});

it.each(['{{halab}} up', 'halab --lab a shell node1', 'npm start -- status'])(
  'leaves out only the block quote with `%s`',
  (command) => {
    expect(renderHtml(`> Run\n> \`${command}\`.\n\n> halab waits.`)).toBe(
      '<blockquote>\n<p>halab waits.</p>\n</blockquote>\n',
    );
  },
);

it("emits none of a hostile course's markup", () => {
  const texts = [...attacks('//elsewhere'), '<pre><img/src=x onerror=y '];
  const html = texts.map((text) => renderHtml(text) + renderHtml(`inline ${text}`)).join('');
  const tags = html.replace(/<a href="https:[^"]*">/g, '').match(/<[^/][^>]*>/g);
  expect(new Set(tags)).toEqual(new Set(['<p>', '<ul>', '<li>']));
});

const renderDiagram = (text: string): string => renderHtml(`~~~diagram\n${text}\n~~~`);

it('collapses the detail, and marks the goal', () => {
  expect(renderHtml('**Your task:** go.\n\n<!-- detail -->\nLater.')).toBe(
    '<p class="goal"><strong>Your task:</strong> go.</p>\n' +
      '<details class="detail"><summary>More detail</summary>\n<p>Later.</p>\n</details>\n',
  );
  expect(renderHtml('Now.\n\n<!-- detail -->\n')).toBe('<p>Now.</p>\n');
});

it('describes a diagram by its labels and arrows', () => {
  expect(renderDiagram('+-----+\n| a-1 |<--> b --> c\n+-----+')).toContain(
    'alt="Diagram: a-1 ↔ b → c"',
  );
});

it("lets a diagram's text add no markup to the page or to the image", () => {
  for (const attack of [...attacks('//elsewhere'), '"><b>]]></text></style><script>&x;']) {
    const html = renderDiagram(attack.replace(/.{90}/g, '$&\n'));
    const picture =
      /^<p class="picture"><img src="data:image\/svg\+xml,([^"<>]*)" alt="[^"<>]*"><\/p>\n$/;
    expect(html).toMatch(picture);
    const svg = decodeURIComponent(picture.exec(html)?.[1] ?? '');
    expect(svg).not.toMatch(/<(?!\/?(?:svg|style|g|path|polygon|circle|text)[ >])/);
    expect(svg.match(/<style>[^<]*/g)?.join()).not.toMatch(/elsewhere|red/);
    expect(svg.match(/<[^>]*>/g)?.join()).not.toMatch(/ (?:on\w+|href|style)=/);
  }
});

it.each([
  ['too wide', '+'.repeat(101)],
  ['too high', '+\n'.repeat(51)],
  ['not valid in XML', 'a \u0001 \ud800'],
])('shows a diagram that is %s as text', (_, text) => {
  expect(renderDiagram(text)).toMatch(/^<pre class="listing">/);
});

it('keeps a script with a code fence in one block', () => {
  expect(renderHtml(formatScriptBlock('a\n```\nb\n')).match(/<p[^>]*>/g)).toEqual([
    '<pre class="script">',
  ]);
});

it('does not link a host name that starts with www', () => {
  expect(renderHtml('Mount www.halab.test.')).toBe('<p>Mount www.halab.test.</p>\n');
});
