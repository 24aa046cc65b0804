import { openStudy } from '../../app/session/study.ts';
import { courseFolder } from '../../course/courses.ts';
import { didYouMean } from '../../course/suggest.ts';
import { loadWords, wordCalled, wordLine, wordsPage } from '../../course/words.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { renderMarkdown } from '../terminal/markdown.ts';
import { styleOf } from '../terminal/style.ts';
import { type GlobalOptions, labName, say, sayJson } from './context.ts';

/** Says what the words of the course mean, or one of them, which may be several words long. */
export async function words(
  global: GlobalOptions,
  named: readonly string[],
  options: { json: boolean },
): Promise<ExitCode> {
  const { course, lab } = await openStudy(labName(global));
  const ids = course.lessons.map(({ id }) => id);
  const all = loadWords(courseFolder(lab.record.course), ids, lab.variables);
  const style = styleOf(process.stdout);
  const name = named.join(' ');
  if (name === '') {
    if (options.json) sayJson(all);
    else say(renderMarkdown(wordsPage(all), style));
    return ExitCode.success;
  }
  const word = wordCalled(all, name);
  if (word === undefined) {
    const forms = all.flatMap((one) => [one.word, ...one.also]);
    const near = didYouMean(
      name,
      forms.map((form) => form.toLowerCase()),
    ).replace(/^\. /, ' ');
    throw usageError(`The course has no word "${name}".${near}`, 'All of them: halab words');
  }
  if (options.json) {
    sayJson(word);
  } else {
    const title = course.lessons.find(({ id }) => id === word.lesson)?.title ?? word.lesson;
    say(renderMarkdown(`${wordLine(word)}\n\nThe lesson about it: ${title}`, style));
  }
  return ExitCode.success;
}
