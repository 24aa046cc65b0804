import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { lintCourse, loadCourse } from '../../src/course/load.ts';
import { LessonError, problemLine } from '../../src/course/problem.ts';
import { loadWords, wordCalled, wordsPage } from '../../src/course/words.ts';
import { createStubLab } from '../../src/lab/lab.ts';
import { lessonsDir, packageRoot } from '../../src/util/paths.ts';

const valid = fileURLToPath(new URL('../fixtures/lessons/valid', import.meta.url));
const lab = createStubLab('test');
const lessons = ['names', 'service'];

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-words-'));
  cpSync(valid, folder, { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true }));

const lint = (): string[] =>
  lintCourse(folder).map((problem) =>
    problemLine({ ...problem, file: problem.file.slice(folder.length + 1) }),
  );

/** Puts a text before the first marker of a lesson, from line 1 on. */
function begin(lesson: string, text: string): void {
  const file = join(folder, lesson, 'lesson.md');
  writeFileSync(file, `${text}\n\n${readFileSync(file, 'utf8')}`);
}

/** Lists words, each explained by the second lesson unless it says otherwise. */
function list(...words: string[]): void {
  const lines = words.map((word) => {
    const lesson = word.includes('lesson:') ? '' : 'lesson: service, ';
    return `  - { means: A test., ${lesson}${word} }\n`;
  });
  writeFileSync(join(folder, 'words.yaml'), `format: 1\nwords:\n${lines.join('')}`);
}

describe('the list of words', () => {
  it('may be missing', () => {
    expect(loadWords(folder, lessons, lab.variables)).toEqual([]);
    expect(lint()).toEqual([]);
  });

  it('is read with its defaults', () => {
    list('word: quorum');
    expect(loadWords(folder, lessons, lab.variables)).toEqual([
      { word: 'quorum', also: [], means: 'A test.', lesson: 'service', everyday: false },
    ]);
  });

  it('is no part of the course that every command reads', () => {
    const before = loadCourse(folder, lab);
    writeFileSync(join(folder, 'words.yaml'), 'broken: [');
    expect(loadCourse(folder, lab)).toEqual(before);
    expect(lint()[0]).toMatch(/^words\.yaml:1:\d+: this is no sound YAML/);
  });

  it('is refused with line and column', () => {
    writeFileSync(
      join(folder, 'words.yaml'),
      [
        'format: 1',
        'words:',
        `  - { word: CIB, lesson: names, means: ${'long '.repeat(60)}}`,
        '  - { word: DC, lesson: names }',
        '  - { word: node, lesson: names, meaning: A machine. }',
      ].join('\n'),
    );
    expect(() => loadWords(folder, lessons, lab.variables)).toThrow(LessonError);
    expect(lint()).toEqual([
      expect.stringMatching(/^words\.yaml:3:40: words\[0\]\.means: expected a sentence or two/),
      'words.yaml:4:5: words[1].means is missing; expected a string',
      'words.yaml:5:5: words[2].means is missing; expected a string',
      expect.stringMatching(/^words\.yaml:5:34: there is no key "meaning" here/),
    ]);
  });

  it('names lessons of the course, and each word once', () => {
    begin('service', '**Quorum** and **fencing**.');
    list('word: quorum', 'word: fencing, also: [Quorum]', 'word: token, lesson: sevice');
    expect(lint()).toEqual([
      'words.yaml:4:62: "Quorum" is in the list twice',
      'words.yaml:5:44: the course has no lesson "sevice". Did you mean "service"?',
    ]);
  });
});

describe('a word that is used before it is explained', () => {
  const early = (word: string, where: string): string =>
    `"${word}" is used here, and explained only in ${where}; expected it to be explained first, or said in other words`;

  it('is found in an earlier lesson, once, with its place', () => {
    list('word: quorum');
    begin('service', '**Quorum** is a majority.');
    begin('names', 'A cluster\nneeds quorum. Quorum!');
    expect(lint()).toEqual([`names/lesson.md:2:7: ${early('quorum', 'the lesson "service"')}`]);
  });

  it('is found in the lesson that explains it', () => {
    list('word: quorum');
    begin('service', 'No quorum.\n\nHere is\n**quorum**.');
    expect(lint()).toEqual([`service/lesson.md:1:4: ${early('quorum', 'line 4')}`]);
  });

  it('may lead to its explanation in one paragraph', () => {
    list('word: quorum');
    begin('service', 'Who has\nquorum? **Quorum** is a majority.');
    expect(lint()).toEqual([]);
  });

  it.each([
    ['the plural', 'word: clone', 'Two clones.'],
    ['another of its names', 'word: clone, also: [copy]', 'A copy.'],
    ['another way to write it', 'word: clone, also: [meta attribute]', 'A meta-attribute.'],
    ['the end of a line within it', 'word: clone, also: [meta attribute]', 'A meta\nattribute.'],
    ['a table', 'word: clone', '| a | b |\n|---|---|\n| clone | 1 |'],
  ])('is found in %s', (_, word, text) => {
    list(word);
    begin('service', 'A **clone**.');
    begin('names', text);
    expect(lint()).toEqual([expect.stringContaining(early('clone', 'the lesson "service"'))]);
  });

  it.each([
    ['inline code', 'Type `crm clone`, or `pcs\nclone`.'],
    ['a block of code', 'So:\n\n```\nclone\n```'],
    ['a heading', '## A clone\n\nText.'],
    ['a comment', 'Text.\n<!-- a clone -->'],
    ['an address', 'See http://example.org/clone or [this](https://example.org/a/clone).'],
    ['another word', 'Machines were cloned, not clone-like, cyclone.'],
  ])('is not meant by %s', (_, text) => {
    list('word: clone');
    begin('service', 'A **clone**.');
    begin('names', text);
    expect(lint()).toEqual([]);
  });

  it('is not meant by other letters, when it has capitals', () => {
    list('word: DC');
    begin('service', 'The **DC**.');
    begin('names', 'A dc motor.');
    expect(lint()).toEqual([]);
    begin('names', 'The DC.');
    expect(lint()).toHaveLength(1);
  });

  it('is let pass when it is an everyday word, which must be explained all the same', () => {
    list('word: group, everyday: true');
    begin('names', 'A group of people.');
    expect(lint()).toEqual([
      'words.yaml:3:31: "service" does not explain "group"; expected it there in bold',
    ]);
    begin('service', 'A **group**.');
    expect(lint()).toEqual([]);
  });
});

describe('lines', () => {
  const long = 'x'.repeat(40);

  it('are at most 79 columns wide, prose and code', () => {
    begin('names', `${'ab '.repeat(26)}a\n${'ab '.repeat(26)}ab`);
    expect(lint()).toEqual(['names/lesson.md:2:80: the line has 80 columns; expected at most 79']);
  });

  it('of code have 76, as the learner sees them: they are shown indented', () => {
    const code = `{{vip}} ${long} ${long.slice(20)}`;
    begin('names', `${code}\n\n\`\`\`\n${code}\n${code}x\n\`\`\``);
    expect(lint()).toEqual(['names/lesson.md:5:77: the line has 77 columns; expected at most 76']);
  });

  it('of a table are no exception', () => {
    begin('names', `| a ${long} | ${long} |`);
    expect(lint()).toEqual([expect.stringContaining('expected at most 79')]);
  });

  it('may be wider where they cannot be broken', () => {
    const path = `/dev/${long}${long}`;
    begin('names', `http://${long}${long}\n\n\`\`\`\nmount \\\n    ${path} \\\n    /mnt\n\`\`\``);
    expect(lint()).toEqual([]);
  });
});

describe('the words of the built-in course', () => {
  const course = loadCourse(join(lessonsDir, 'pacemaker'), lab);
  const ids = course.lessons.map(({ id }) => id);
  const words = loadWords(join(lessonsDir, 'pacemaker'), ids, lab.variables);

  it('are looked up in any case, by any name', () => {
    expect(wordCalled(words, 'stonith')?.word).toBe('fencing');
    expect(wordCalled(words, 'Migration threshold')?.word).toBe('migration-threshold');
    expect(wordCalled(words, 'cluster fun')).toBeUndefined();
  });

  // Written anew by: npx vitest run test/course/words.test.ts -u
  it('are what docs/learners/glossary.md says', async () => {
    const page = `# Words\n\nMade from lessons/pacemaker/words.yaml. In a terminal: \`halab words\`.\n\n${wordsPage(words)}\n`;
    await expect(page).toMatchFileSnapshot(join(packageRoot, 'docs', 'words.md'));
  });
});
