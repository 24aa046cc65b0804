import { openCourseState } from '../../app/course/course-state.ts';
import {
  findGlossaryEntry,
  formatGlossary,
  formatGlossaryEntry,
  loadGlossary,
  loadHalabTerms,
} from '../../course/load/glossary.ts';
import { getCourseDir } from '../../course/model/courses.ts';
import { formatSuggestion } from '../../course/model/suggest.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printJson } from '../context.ts';
import { renderMarkdown } from '../terminal/markdown.ts';
import { detectStyle } from '../terminal/style.ts';

/**
 * Prints the glossary of the lab's course, or the entry for one term. `termArgs` holds the words of
 * that term, such as `['split', 'brain']`, and is empty for the whole glossary.
 */
export async function runGlossaryCommand(
  global: GlobalOptions,
  termArgs: readonly string[],
  options: { json: boolean },
): Promise<void> {
  const { course, lab } = await openCourseState(getLabName(global));
  const lessonIds = course.lessons.map(({ id }) => id);
  const courseTerms = loadGlossary(getCourseDir(lab.state.course), lessonIds, lab.variables);
  const halabTerms = loadHalabTerms(lab.variables);
  const entries = [...courseTerms, ...halabTerms];
  const style = detectStyle(process.stdout);
  const term = termArgs.join(' ');
  if (term === '') {
    const markdown = `${formatGlossary(courseTerms)}\n\n## The terms of halab\n\n${formatGlossary(halabTerms)}`;
    if (options.json) printJson(entries);
    else print(renderMarkdown(markdown, style));
    return;
  }
  const entry = findGlossaryEntry(entries, term);
  if (entry === undefined) {
    const forms = entries.flatMap((candidate) => [candidate.term, ...candidate.aliases]);
    const suggestion = formatSuggestion(
      term,
      forms.map((form) => form.toLowerCase()),
    ).replace(/^\. /, ' ');
    throw usageError(
      `The glossary has no entry for "${term}".${suggestion}`,
      `To list all terms: ${halabCommand(global.lab, 'glossary')}`,
    );
  }
  if (options.json) {
    printJson(entry);
  } else {
    const title = course.lessons.find(({ id }) => id === entry.lesson)?.title;
    const source = title === undefined ? '' : `\n\nExplained in the lesson: ${title}`;
    print(renderMarkdown(`${formatGlossaryEntry(entry)}${source}`, style));
  }
}
