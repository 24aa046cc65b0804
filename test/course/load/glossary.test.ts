import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  findGlossaryEntry,
  formatGlossary,
  loadGlossary,
} from '../../../src/course/load/glossary.ts';
import { lintCourse, loadCourse } from '../../../src/course/load/load.ts';
import { formatDiagnostic, LessonError } from '../../../src/course/yaml/diagnostic.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { lessonsDir, packageRoot } from '../../../src/util/paths.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';

const valid = fileURLToPath(new URL('../../fixtures/lessons/valid', import.meta.url));
const lab = createStubLab('test');
const lessons = ['names', 'service'];

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-glossary-'));
  cpSync(valid, dir, { recursive: true });
});
afterEach(() => rmSync(dir, { recursive: true }));

const lint = (): string[] =>
  lintCourse(dir).map((problem) =>
    formatDiagnostic({ ...problem, file: problem.file.slice(dir.length + 1) }),
  );

/** Inserts text at the top of the lesson.md of a lesson. */
function prependText(lesson: string, text: string): void {
  const file = join(dir, lesson, 'lesson.md');
  writeFileSync(file, `${text}\n\n${readFileSync(file, 'utf8')}`);
}

/** Writes glossary.yaml. Entries belong to the second lesson unless they name another one. */
function writeGlossary(...entries: string[]): void {
  const lines = entries.map((word) => {
    const lesson = word.includes('lesson:') ? '' : 'lesson: service, ';
    return `  - { definition: A test., ${lesson}${word} }\n`;
  });
  writeFileSync(join(dir, 'glossary.yaml'), `format: 1\nterms:\n${lines.join('')}`);
}

describe('glossary.yaml', () => {
  it('may be missing', () => {
    expect(loadGlossary(dir, lessons, lab.variables)).toEqual([]);
    expect(lint()).toEqual([]);
  });

  it('is read with its defaults', () => {
    writeGlossary('term: quorum');
    expect(loadGlossary(dir, lessons, lab.variables)).toEqual([
      { term: 'quorum', aliases: [], definition: 'A test.', lesson: 'service', ambiguous: false },
    ]);
  });

  it('is not read when the course is loaded', () => {
    const before = loadCourse(dir, lab);
    writeFileSync(join(dir, 'glossary.yaml'), 'broken: [');
    expect(loadCourse(dir, lab)).toEqual(before);
    expect(lint()[0]).toMatch(/^glossary\.yaml:1:\d+: invalid YAML/);
  });

  it('is rejected with line and column if it is invalid', () => {
    writeFileSync(
      join(dir, 'glossary.yaml'),
      [
        'format: 1',
        'terms:',
        `  - { term: CIB, lesson: names, definition: ${'long '.repeat(60)}}`,
        '  - { term: DC, lesson: names }',
        '  - { term: node, lesson: names, meaning: A machine. }',
      ].join('\n'),
    );
    expect(() => loadGlossary(dir, lessons, lab.variables)).toThrow(LessonError);
    expect(lint()).toEqual([
      expect.stringMatching(
        /^glossary\.yaml:3:45: terms\[0\]\.definition: expected one or two sentences/,
      ),
      'glossary.yaml:4:5: terms[1].definition is missing; expected a string',
      'glossary.yaml:5:5: terms[2].definition is missing; expected a string',
      expect.stringMatching(/^glossary\.yaml:5:34: unknown key "meaning"/),
    ]);
  });

  it('must refer to existing lessons and list each term once', () => {
    prependText('service', '**Quorum** and **fencing**.');
    writeGlossary(
      'term: quorum',
      'term: fencing, aliases: [Quorum]',
      'term: token, lesson: sevice',
    );
    expect(lint()).toEqual([
      'glossary.yaml:4:70: "Quorum" is in the glossary twice, but it must appear only once',
      'glossary.yaml:5:49: the course has no lesson "sevice". Did you mean "service"?',
    ]);
  });
});

describe('a term that is used before it is explained', () => {
  const earlyUseMessage = (word: string): string =>
    `"${word}" is used here, but no earlier text of this lesson or of a lesson that it requires explains it; explain it in bold or rephrase`;

  it('is reported if only a lesson that is not required explains it', () => {
    writeGlossary('term: quorum, lesson: names');
    prependText('names', '**Quorum** is a majority.');
    prependText('service', 'No quorum.');
    expect(lint()).toEqual([]);
    const file = join(dir, 'service', 'lesson.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^requires: .*/m, 'requires: []'));
    expect(lint()).toEqual([`service/lesson.md:1:4: ${earlyUseMessage('quorum')}`]);
  });

  it('is allowed under "More detail", whose explanations count for no other text', () => {
    writeGlossary('term: quorum, lesson: names');
    prependText('names', 'Names.\n<!-- detail -->\nNo quorum.\n\n**Quorum** is a majority.');
    prependText('service', 'No quorum.');
    expect(lint()).toEqual([`service/lesson.md:1:4: ${earlyUseMessage('quorum')}`]);
  });

  it('is reported once in an earlier lesson, with its position', () => {
    writeGlossary('term: quorum');
    prependText('service', '**Quorum** is a majority.');
    prependText('names', 'A cluster\nneeds quorum. Quorum!');
    expect(lint()).toEqual([`names/lesson.md:2:7: ${earlyUseMessage('quorum')}`]);
  });

  it('is reported in the lesson that explains it', () => {
    writeGlossary('term: quorum');
    prependText('service', 'No quorum.\n\nHere is\n**quorum**.');
    expect(lint()).toEqual([`service/lesson.md:1:4: ${earlyUseMessage('quorum')}`]);
  });

  it('is allowed in the paragraph that explains it', () => {
    writeGlossary('term: quorum');
    prependText('service', 'Who has\nquorum? **Quorum** is a majority.');
    expect(lint()).toEqual([]);
  });

  it.each([
    ['the plural', 'term: clone', 'Two clones.'],
    ['an alias', 'term: clone, aliases: [copy]', 'A copy.'],
    ['a hyphenated spelling', 'term: clone, aliases: [meta attribute]', 'A meta-attribute.'],
    [
      'a spelling with a line break',
      'term: clone, aliases: [meta attribute]',
      'A meta\nattribute.',
    ],
    ['a table', 'term: clone', '| a | b |\n|---|---|\n| clone | 1 |'],
  ])('is reported in %s', (_, word, text) => {
    writeGlossary(word);
    prependText('service', 'A **clone**.');
    prependText('names', text);
    expect(lint()).toEqual([expect.stringContaining(earlyUseMessage('clone'))]);
  });

  it.each([
    ['inline code', 'Type `crm clone`, or `pcs\nclone`.'],
    ['a block of code', 'So:\n\n```\nclone\n```'],
    ['a heading', '## A clone\n\nText.'],
    ['a comment', 'Text.\n<!-- a clone -->'],
    ['a URL', 'See http://example.org/clone or [this](https://example.org/a/clone).'],
    ['another word', 'Machines were cloned, not clone-like, cyclone.'],
  ])('is ignored in %s', (_, text) => {
    writeGlossary('term: clone');
    prependText('service', 'A **clone**.');
    prependText('names', text);
    expect(lint()).toEqual([]);
  });

  it('is matched case-sensitively if it has capitals', () => {
    writeGlossary('term: DC');
    prependText('service', 'The **DC**.');
    prependText('names', 'A dc motor.');
    expect(lint()).toEqual([]);
    prependText('names', 'The DC.');
    expect(lint()).toHaveLength(1);
  });

  it('is allowed if it is ambiguous, but must still be explained', () => {
    writeGlossary('term: group, ambiguous: true');
    prependText('names', 'A group of people.');
    expect(lint()).toEqual([
      'glossary.yaml:3:36: the lesson "service" does not explain "group"; expected the term in bold in that lesson',
    ]);
    prependText('service', 'A **group**.');
    expect(lint()).toEqual([]);
  });
});

describe('lines', () => {
  const long = 'x'.repeat(40);

  it('of prose are at most 79 columns wide', () => {
    prependText('names', `${'ab '.repeat(26)}a\n${'ab '.repeat(26)}ab`);
    expect(lint()).toEqual(['names/lesson.md:2:80: the line has 80 columns; expected at most 79']);
  });

  it('of code are at most 76 columns wide after variable expansion', () => {
    const code = `{{vip}} ${long} ${long.slice(20)}`;
    prependText('names', `${code}\n\n\`\`\`\n${code}\n${code}x\n\`\`\``);
    expect(lint()).toEqual(['names/lesson.md:5:77: the line has 77 columns; expected at most 76']);
  });

  it('of a table are no exception', () => {
    prependText('names', `| a ${long} | ${long} |`);
    expect(lint()).toEqual([expect.stringContaining('expected at most 79')]);
  });

  it('may be wider where they cannot be broken', () => {
    const path = `/dev/${long}${long}`;
    prependText(
      'names',
      `http://${long}${long}\n\n\`\`\`\nmount \\\n    ${path} \\\n    /mnt\n\`\`\``,
    );
    expect(lint()).toEqual([]);
  });
});

describe('the glossary of the built-in course', () => {
  const course = loadBuiltInCourse('pacemaker', lab);
  const ids = course.lessons.map(({ id }) => id);
  const entries = loadGlossary(join(lessonsDir, 'pacemaker'), ids, lab.variables);

  it('finds terms and aliases in any case', () => {
    expect(findGlossaryEntry(entries, 'stonith')?.term).toBe('fencing');
    expect(findGlossaryEntry(entries, 'Migration threshold')?.term).toBe('migration-threshold');
    expect(findGlossaryEntry(entries, 'cluster fun')).toBeUndefined();
  });

  // Regenerate with: npx vitest run test/course/load/glossary.test.ts -u
  it('matches docs/learners/glossary.md', async () => {
    const page = `# Glossary\n\nThis page is generated from lessons/pacemaker/glossary.yaml. To look up a term in the\nterminal, run \`halab glossary TERM\`.\n\n${formatGlossary(entries)}\n`;
    await expect(page).toMatchFileSnapshot(join(packageRoot, 'docs', 'learners', 'glossary.md'));
  });
});
