import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { LabVariables } from '../../lab/state/variables.ts';
import { lessonsDir } from '../../util/paths.ts';
import { type Course, LESSON_FORMAT, textSchema } from '../model/lesson.ts';
import { formatSuggestion } from '../model/suggest.ts';
import { getPrerequisites } from '../progress/progress.ts';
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

const halabGlossarySchema = z.object({ terms: z.array(entrySchema.omit({ lesson: true })) });

/** Loads the terms of halab itself, such as "drill". Their `lesson` is ''. */
export function loadHalabTerms(variables: LabVariables): GlossaryEntry[] {
  const yaml = new YamlFile(join(lessonsDir, 'glossary.yaml'), variables, { diagnostics: [] });
  return halabGlossarySchema.parse(yaml.data).terms.map((entry) => ({ ...entry, lesson: '' }));
}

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
 * Validates a course's glossary.yaml. Also adds a diagnostic if a lesson uses a glossary term that
 * neither it nor one of its prerequisites has explained. Text under "More detail" is exempt, and
 * does not count as an explanation for other text.
 * @param course Undefined if the course could not be loaded.
 */
export function lintGlossary(
  dir: string,
  lessons: readonly LessonSource[],
  course: Course | undefined,
  variables: LabVariables,
  diagnostics: Diagnostic[],
): void {
  const ids = lessons.map(({ id }) => id);
  const { yaml, entries } = readGlossary(dir, ids, variables, diagnostics);
  const texts = lessons.map((source) => {
    const main = maskDetail(source.markdown);
    const lesson = course?.lessons.find(({ id }) => id === source.id);
    const required = course && lesson && getPrerequisites(course, lesson).map(({ id }) => id);
    return { ...source, main, prose: maskNonProse(main), required };
  });
  for (const [index, entry] of entries.entries()) {
    const pattern = buildTermPattern(entry);
    const source = texts.find(({ id }) => id === entry.lesson);
    if (source !== undefined && findExplanation(source.markdown, pattern) < 0)
      yaml?.report(
        ['terms', index, 'lesson'],
        `the lesson "${entry.lesson}" does not explain "${entry.term}"; expected the term in bold in that lesson`,
      );
    if (entry.ambiguous) continue;
    const offsets = new Map(texts.map(({ id, main }) => [id, findExplanation(main, pattern)]));
    for (const { id, main, prose, required, report } of texts) {
      if (required?.some((other) => (offsets.get(other) ?? -1) >= 0) !== false) continue;
      const [use, explanation = -1] = [prose.search(pattern), offsets.get(id)];
      if (use < 0 || (explanation >= 0 && use >= findParagraphStart(main, explanation))) continue;
      report(
        `"${entry.term}" is used here, but no earlier text of this lesson or of a lesson that it requires explains it; explain it in bold or rephrase`,
        ...toLineAndColumn(main, use),
      );
    }
  }
}

/** Replaces the text under "More detail" in a lesson.md with spaces. */
const maskDetail = (markdown: string): string =>
  markdown.replace(
    /^<!-- detail -->$[\s\S]*?(?=^<!-- (?:task|drill|debrief|challenge|summary)\b|$(?![\s\S]))/gm,
    (detail) => detail.replace(/[^\n]/g, ' '),
  );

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
