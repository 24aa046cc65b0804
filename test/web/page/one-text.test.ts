import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync } from 'vite';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/util/paths.ts';

// A word in small letters cannot be told from a code, but by where it stands. So this finds most English, not all.

interface Node {
  readonly type?: string;
  readonly [part: string]: unknown;
}

/** Two words, or one with a capital. */
const prose = /[a-z]{2,}[,:.]? [a-z]{2,}|^[A-Z][a-z]+\b/;
const word = /[a-z]{2,}/i;
/** Attributes that are shown or read aloud. */
const said = ['alt', 'aria-label', 'label', 'placeholder', 'title'];
/** What hands a text on as it is, and by which of its parts. */
const handsOn: Readonly<Record<string, readonly string[]>> = {
  JSXExpressionContainer: ['expression'],
  ConditionalExpression: ['consequent', 'alternate'],
  LogicalExpression: ['right'],
  TemplateLiteral: ['quasis', 'expressions'],
};

const nameOf = (node: unknown): unknown => (node as Node | undefined)?.name;

/** Whether what stands in that part of a node is shown to somebody; `isShown`: whether the node is. */
function shows(node: Node, part: string, isShown: boolean): boolean {
  if (part === 'children') return true;
  if (node.type === 'JSXAttribute') return said.includes(String(nameOf(node.name)));
  if (node.type === 'Property') return ['text', 'label'].includes(String(nameOf(node.key)));
  return isShown && (handsOn[node.type ?? '']?.includes(part) ?? false);
}

function englishIn(found: unknown, isShown = false): string[] {
  if (Array.isArray(found)) return found.flatMap((one) => englishIn(one, isShown));
  if (typeof found !== 'object' || found === null) return [];
  const node = found as Node;
  if (node.type === 'JSXAttribute' && nameOf(node.name) === 'class') return [];
  if (node.type === 'CallExpression' && ['cell', 'notice'].includes(String(nameOf(node.callee))))
    return englishIn((node.arguments as unknown[])[1], true);
  const text = node.type === 'TemplateElement' ? (node.value as Node).cooked : node.value;
  if (typeof text === 'string') return (isShown ? word : prose).test(text) ? [text.trim()] : [];
  return Object.entries(node).flatMap(([part, one]) => englishIn(one, shows(node, part, isShown)));
}

const englishOf = (file: string, source: string): string[] =>
  englishIn(parseSync(file, source).program.body);

it('has no English outside the text file', () => {
  const src = join(packageRoot, 'src');
  const files = readdirSync(join(src, 'desk', 'page'))
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => `desk/page/${name}`);
  const found = [...files, 'live/cells.ts', 'live/drill-timeline.ts'].flatMap((file) =>
    englishOf(file, readFileSync(join(src, file), 'utf8')).map((text) => `${file}: ${text}`),
  );
  // These are for the browser, and the roles as the cluster's programs name them.
  expect(found).toEqual([
    expect.stringMatching(/^desk\/page\/markdown.ts: p br hr /),
    'desk/page/markdown.ts: noopener noreferrer',
    'desk/page/screen.ts: (prefers-color-scheme: dark)',
    ...['Started', 'Promoted', 'Primary', 'Unpromoted', 'Secondary'].map(
      (role) => `live/cells.ts: ${role}`,
    ),
  ]);
});

it.each([
  ['<p>saved</p>', ['saved']],
  ["<p>{state === 'good' ? 'yes' : text.no}</p>", ['yes']],
  ['<p class="card dark" aria-label="lab" role="status" />', ['lab']],
  ["cell('good', 'online')", ['online']],
  ["({ sign: 'bad', text: 'off' })", ['off']],
  ["onAway('no shell')", ['no shell']],
])('finds it in %s', (source, english) => {
  expect(englishOf('any.tsx', source)).toEqual(english);
});
