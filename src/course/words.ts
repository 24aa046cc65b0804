import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { LabVariables } from '../lab/variables.ts';
import { lessonsDir } from '../util/paths.ts';
import { lessonFormat } from './lesson.ts';
import { LessonError, type LessonProblem, type ReportProblem } from './problem.ts';
import { proseOf } from './prose.ts';
import { readText } from './read-text.ts';
import { didYouMean } from './suggest.ts';
import { YamlFile } from './yaml-file.ts';

const text = z.string().trim().min(1);

/** More is a lesson, and belongs there. */
const longest = 260;

/** words.yaml as it is written. */
const wordsSchema = z.strictObject({
  format: z.literal(lessonFormat),
  /** The course that halab comes with whose lessons are shared: the words that they explain are words here too. */
  shared: z
    .string()
    .regex(/^[a-z][a-z0-9-]*$/)
    .optional(),
  words: z.array(
    z.strictObject({
      word: text,
      also: z.array(text).default([]),
      means: text.max(longest, `expected a sentence or two, of at most ${longest} characters`),
      lesson: text,
      everyday: z.boolean().default(false),
    }),
  ),
});

/** A word of the course's own. */
export interface Word {
  readonly word: string;
  /** What else it is called. */
  readonly also: readonly string[];
  /** A sentence or two, in markdown. */
  readonly means: string;
  /** The id of the lesson that explains it. */
  readonly lesson: string;
  /** It has another meaning too, so that it says nothing where it stands. */
  readonly everyday: boolean;
}

/** The lesson.md of a lesson, as far as the words are concerned. */
export interface WordsOfLesson {
  readonly id: string;
  readonly markdown: string;
  readonly report: ReportProblem;
}

/**
 * The words of a course with those lessons; a course need not have any.
 * @throws LessonError with every problem in their file.
 */
export function loadWords(
  folder: string,
  lessons: readonly string[],
  variables: LabVariables,
): Word[] {
  const problems: LessonProblem[] = [];
  const { words } = readWords(folder, lessons, variables, problems);
  if (problems.length > 0) throw new LessonError(folder, problems);
  return words;
}

function readWords(
  folder: string,
  lessons: readonly string[],
  variables: LabVariables,
  problems: LessonProblem[],
): { yaml: YamlFile | null; words: Word[] } {
  const path = join(folder, 'words.yaml');
  if (!existsSync(path)) return { yaml: null, words: [] };
  const yaml = new YamlFile(path, variables, problems, readText);
  const file = yaml.read(wordsSchema);
  const words = file?.words ?? [];
  const shared =
    file?.shared === undefined ? [] : sharedWords(file.shared, lessons, variables, problems);
  const seen = new Set(shared.flatMap(({ word, also }) => [word, ...also]).map(plain));
  for (const [index, { word, also, lesson }] of words.entries()) {
    if (!lessons.includes(lesson)) {
      yaml.report(
        ['words', index, 'lesson'],
        `the course has no lesson "${lesson}"${didYouMean(lesson, lessons)}`,
      );
    }
    for (const [at, form] of [word, ...also].entries()) {
      const path = at === 0 ? ['word'] : ['also', at - 1];
      if (seen.has(plain(form)))
        yaml.report(['words', index, ...path], `"${form}" is in the list twice`);
      seen.add(plain(form));
    }
  }
  return { yaml, words: [...words, ...shared] };
}

/** The words of another course that are explained in one of these lessons. */
function sharedWords(
  course: string,
  lessons: readonly string[],
  variables: LabVariables,
  problems: LessonProblem[],
): Word[] {
  const path = join(lessonsDir, course, 'words.yaml');
  const { words = [] } = new YamlFile(path, variables, problems, readText).read(wordsSchema) ?? {};
  return words.filter(({ lesson }) => lessons.includes(lesson));
}

/** Reports what is wrong in the list of words, and each lesson that uses one before it is explained. */
export function lintWords(
  folder: string,
  lessons: readonly WordsOfLesson[],
  variables: LabVariables,
  problems: LessonProblem[],
): void {
  const ids = lessons.map(({ id }) => id);
  const { yaml, words } = readWords(folder, ids, variables, problems);
  const texts = lessons.map((lesson) => ({ ...lesson, prose: proseOf(lesson.markdown) }));
  for (const [index, word] of words.entries()) {
    const forms = formsOf(word);
    const early = word.everyday ? /(?!)/ : forms;
    const explaining = texts.findIndex(({ id }) => id === word.lesson);
    for (const { markdown, prose, report } of texts.slice(0, Math.max(0, explaining))) {
      const at = prose.search(early);
      if (at >= 0) report(tooEarly(word, `the lesson "${word.lesson}"`), ...placeOf(markdown, at));
    }
    const lesson = texts[explaining];
    if (lesson === undefined) continue;
    const { markdown, prose, report } = lesson;
    const explained = explanationIn(markdown, forms);
    if (explained < 0) {
      yaml?.report(
        ['words', index, 'lesson'],
        `"${word.lesson}" does not explain "${word.word}"; expected it there in bold`,
      );
      continue;
    }
    const at = prose.search(early);
    if (at >= 0 && at < paragraphOf(markdown, explained))
      report(tooEarly(word, `line ${placeOf(markdown, explained)[0]}`), ...placeOf(markdown, at));
  }
}

const tooEarly = ({ word }: Word, where: string): string =>
  `"${word}" is used here, and explained only in ${where}; expected it to be explained first, or said in other words`;

/**
 * Finds a word in any of its forms, as a whole word and in the plural too. One that is written with capitals is only that:
 * DC is no dc.
 */
function formsOf({ word, also }: Word): RegExp {
  const forms = [word, ...also].map((form) =>
    form
      .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      .replace(/^[a-z]/, (first) => `[${first}${first.toUpperCase()}]`)
      // "meta attribute", "meta-attribute", and with the end of a line within it.
      .replace(/[ -]/g, '[\\s-]+'),
  );
  return new RegExp(`(?<![\\w-])(?:${forms.join('|')})(?:e?s)?(?![\\w-])`);
}

/** Where a text has the word in bold first; -1: nowhere. */
function explanationIn(markdown: string, forms: RegExp): number {
  for (const { index, 0: bold } of markdown.matchAll(/\*\*(?=\S)[^*]+\*\*/g))
    if (forms.test(bold)) return index;
  return -1;
}

/** Where the paragraph around a place begins: a sentence may use the word on its way to the explanation. */
const paragraphOf = (markdown: string, at: number): number => markdown.lastIndexOf('\n\n', at) + 1;

function placeOf(text: string, at: number): [line: number, column: number] {
  const before = text.slice(0, at).split('\n');
  return [before.length, (before.at(-1)?.length ?? 0) + 1];
}

/** A word as it is looked up: "Meta-attribute" is "meta attribute". */
const plain = (word: string): string => word.toLowerCase().replaceAll('-', ' ');

/** The word that is called so; undefined: there is none. */
export const wordCalled = (words: readonly Word[], name: string): Word | undefined =>
  words.find(({ word, also }) => [word, ...also].some((form) => plain(form) === plain(name)));

/** The words as a page of markdown, in the order of the alphabet. */
export const wordsPage = (words: readonly Word[]): string =>
  words
    .toSorted((a, b) => a.word.localeCompare(b.word, 'en'))
    .map((word) => `- ${wordLine(word)}`)
    .join('\n');

/** "**word** (also ...): what it means" */
export const wordLine = ({ word, also, means }: Word): string =>
  `**${word}**${also.length === 0 ? '' : ` (${also.join(', ')})`}: ${means}`;
