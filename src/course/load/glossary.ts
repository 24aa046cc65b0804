import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { LabVariables } from '../../lab/state/variables.ts';
import { lessonsDir } from '../../util/paths.ts';
import { LESSON_FORMAT, textSchema } from '../model/lesson.ts';
import { formatSuggestion } from '../model/suggest.ts';
import {
  type Diagnostic,
  LessonError,
  type ReportProblem,
  toLineAndColumn,
} from '../yaml/diagnostic.ts';
import { YamlFile } from '../yaml/yaml-file.ts';
import { maskNonProse } from './lint/prose.ts';

/** A longer explanation belongs in a lesson. */
const MAX_DEFINITION_LENGTH = 260;

const entrySchema = z.strictObject({
  term: textSchema,
  /** Other names for the term. */
  aliases: z.array(textSchema).default([]),
  /** One or two sentences of Markdown. */
  definition: textSchema.max(
    MAX_DEFINITION_LENGTH,
    `expected one or two sentences of at most ${MAX_DEFINITION_LENGTH} characters`,
  ),
  /** The id of the lesson that explains the term. */
  lesson: textSchema,
  /** The term is also an ordinary word, so lint does not report uses before its explanation. */
  ambiguous: z.boolean().default(false),
});

/** An entry in a course's glossary. */
export type GlossaryEntry = z.infer<typeof entrySchema>;

/** The schema of glossary.yaml. */
const glossarySchema = z.strictObject({
  format: z.literal(LESSON_FORMAT),
  /** A built-in course whose terms are imported, as far as this course's lessons explain them. */
  shared: z
    .string()
    .regex(/^[a-z][a-z0-9-]*$/)
    .optional(),
  terms: z.array(entrySchema),
});

/** A lesson's Markdown source, with a reporter for problems in that file. */
export interface LessonSource {
  readonly id: string;
  readonly markdown: string;
  readonly report: ReportProblem;
}

/**
 * Loads a course's glossary, including the terms that the course imports from a built-in course.
 * Returns an empty list if the course has no glossary.yaml.
 * @throws LessonError if the file is invalid. The error lists every problem.
 */
export function loadGlossary(
  dir: string,
  lessons: readonly string[],
  variables: LabVariables,
): GlossaryEntry[] {
  const diagnostics: Diagnostic[] = [];
  const { entries } = readGlossary(dir, lessons, variables, diagnostics);
  if (diagnostics.length > 0) throw new LessonError(dir, diagnostics);
  return entries;
}

function readGlossary(
  dir: string,
  lessons: readonly string[],
  variables: LabVariables,
  diagnostics: Diagnostic[],
): { yaml: YamlFile | null; entries: GlossaryEntry[] } {
  const path = join(dir, 'glossary.yaml');
  if (!existsSync(path)) return { yaml: null, entries: [] };
  const yaml = new YamlFile(path, variables, { diagnostics });
  const file = yaml.read(glossarySchema);
  const entries = file?.terms ?? [];
  const shared =
    file?.shared === undefined
      ? []
      : loadSharedEntries(file.shared, lessons, variables, diagnostics);
  const seen = new Set(
    shared.flatMap(({ term, aliases }) => [term, ...aliases]).map(normalizeTerm),
  );
  for (const [index, { term, aliases, lesson }] of entries.entries()) {
    if (!lessons.includes(lesson)) {
      yaml.report(
        ['terms', index, 'lesson'],
        `the course has no lesson "${lesson}"${formatSuggestion(lesson, lessons)}`,
      );
    }
    for (const [formIndex, form] of [term, ...aliases].entries()) {
      const path = formIndex === 0 ? ['term'] : ['aliases', formIndex - 1];
      if (seen.has(normalizeTerm(form)))
        yaml.report(
          ['terms', index, ...path],
          `"${form}" is in the glossary twice, but it must appear only once`,
        );
      seen.add(normalizeTerm(form));
    }
  }
  return { yaml, entries: [...entries, ...shared] };
}

/**
 * Loads the glossary entries that one course imports from a built-in course. An entry is imported
 * only if the importing course includes the lesson that explains the term.
 * @param course The name of the built-in course.
 * @param lessons The lesson ids of the importing course.
 */
function loadSharedEntries(
  course: string,
  lessons: readonly string[],
  variables: LabVariables,
  diagnostics: Diagnostic[],
): GlossaryEntry[] {
  const path = join(lessonsDir, course, 'glossary.yaml');
  const { terms: entries = [] } =
    new YamlFile(path, variables, { diagnostics }).read(glossarySchema) ?? {};
  return entries.filter(({ lesson }) => lessons.includes(lesson));
}

/**
 * Validates a course's glossary.yaml. Also adds a diagnostic if a lesson uses a glossary term
 * before the course has explained that term.
 */
export function lintGlossary(
  dir: string,
  lessons: readonly LessonSource[],
  variables: LabVariables,
  diagnostics: Diagnostic[],
): void {
  const ids = lessons.map(({ id }) => id);
  const { yaml, entries } = readGlossary(dir, ids, variables, diagnostics);
  const texts = lessons.map((lesson) => ({ ...lesson, prose: maskNonProse(lesson.markdown) }));
  for (const [index, entry] of entries.entries()) {
    const pattern = buildTermPattern(entry);
    const earlyUsePattern = entry.ambiguous ? /(?!)/ : pattern;
    const lessonIndex = texts.findIndex(({ id }) => id === entry.lesson);
    for (const { markdown, prose, report } of texts.slice(0, Math.max(0, lessonIndex))) {
      const offset = prose.search(earlyUsePattern);
      if (offset >= 0)
        report(
          describeEarlyUse(entry, `the lesson "${entry.lesson}"`),
          ...toLineAndColumn(markdown, offset),
        );
    }
    const lesson = texts[lessonIndex];
    if (lesson === undefined) continue;
    const { markdown, prose, report } = lesson;
    const explanationOffset = findExplanation(markdown, pattern);
    if (explanationOffset < 0) {
      yaml?.report(
        ['terms', index, 'lesson'],
        `the lesson "${entry.lesson}" does not explain "${entry.term}"; expected the term in bold in that lesson`,
      );
      continue;
    }
    const offset = prose.search(earlyUsePattern);
    if (offset >= 0 && offset < findParagraphStart(markdown, explanationOffset))
      report(
        describeEarlyUse(entry, `line ${toLineAndColumn(markdown, explanationOffset)[0]}`),
        ...toLineAndColumn(markdown, offset),
      );
  }
}

const describeEarlyUse = ({ term }: GlossaryEntry, where: string): string =>
  `"${term}" is used here but not explained until ${where}; explain it first or rephrase`;

/**
 * Builds a regular expression that matches a glossary term or any of its aliases. It matches only
 * whole words, in the singular or plural. Capital letters in the term must match exactly, so the
 * term "DC" does not match the text "dc".
 */
export function buildTermPattern({ term, aliases }: GlossaryEntry): RegExp {
  const forms = [term, ...aliases].map((form) =>
    form
      .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      .replace(/^[a-z]/, (first) => `[${first}${first.toUpperCase()}]`)
      // Match "meta attribute", "meta-attribute", and a line break between the words.
      .replace(/[ -]/g, '[\\s-]+'),
  );
  return new RegExp(`(?<![\\w-])(?:${forms.join('|')})(?:e?s)?(?![\\w-])`);
}

/**
 * Finds the place where a lesson explains a glossary term. By convention, a lesson prints a term in
 * bold where it explains the term. Returns the offset of the first bold text that matches the
 * pattern, or -1 if there is none.
 */
function findExplanation(markdown: string, pattern: RegExp): number {
  for (const { index, 0: bold } of markdown.matchAll(/\*\*(?=\S)[^*]+\*\*/g))
    if (pattern.test(bold)) return index;
  return -1;
}

/** Returns the offset at which the Markdown paragraph that contains `offset` starts. */
const findParagraphStart = (markdown: string, offset: number): number =>
  markdown.lastIndexOf('\n\n', offset) + 1;

/** Normalizes a term for lookup, so that "Meta-attribute" equals "meta attribute". */
const normalizeTerm = (term: string): string => term.toLowerCase().replaceAll('-', ' ');

/** Finds a glossary entry by term or alias, ignoring case and hyphens. */
export const findGlossaryEntry = (
  entries: readonly GlossaryEntry[],
  name: string,
): GlossaryEntry | undefined =>
  entries.find(({ term, aliases }) =>
    [term, ...aliases].some((form) => normalizeTerm(form) === normalizeTerm(name)),
  );

/** Formats glossary entries as an alphabetical Markdown list. */
export const formatGlossary = (entries: readonly GlossaryEntry[]): string =>
  entries
    .toSorted((a, b) => a.term.localeCompare(b.term, 'en'))
    .map((entry) => `- ${formatGlossaryEntry(entry)}`)
    .join('\n');

/** Formats a glossary entry as Markdown: `**term** (aliases): definition`. */
export const formatGlossaryEntry = ({ term, aliases, definition }: GlossaryEntry): string =>
  `**${term}**${aliases.length === 0 ? '' : ` (${aliases.join(', ')})`}: ${definition}`;
