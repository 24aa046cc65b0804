/**
 * Compares a command's actual output with the sample output shown in a lesson. The words of the
 * sample must appear in the actual output in the same order. Numbers, times and ids may differ, and
 * `...` in the sample matches any text.
 * @returns The first part of the sample that is missing, or null if the output matches.
 */
export function findMissingOutput(expectedLines: readonly string[], output: string): string | null {
  const actualTokens = tokenize(output);
  let from = 0;
  const fragments = expectedLines.join(' ').split(/(?<!\S)\S*\.{3}\S*(?!\S)/);
  for (const fragment of fragments) {
    const expectedTokens = tokenize(fragment);
    const start = findSequence(expectedTokens, actualTokens, from);
    if (start === null) return fragment.trim().replace(/\s+/g, ' ');
    from = start + expectedTokens.length;
  }
  return null;
}

/**
 * Searches `actualTokens` for the word sequence `expectedTokens`, starting at the index given by
 * `from`. Returns the index of the first match, or null if there is no match.
 */
function findSequence(
  expectedTokens: readonly string[],
  actualTokens: readonly string[],
  from: number,
): number | null {
  for (let start = from; start + expectedTokens.length <= actualTokens.length; start++)
    if (expectedTokens.every((token, index) => actualTokens[start + index] === token)) return start;
  return null;
}

const weekdaysAndMonths =
  /\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

const tokenize = (text: string): string[] =>
  text
    .replace(/\b[\da-f]{2}(:[\da-f]{2}){5}\b/g, '0')
    .replace(/\b(?=[a-f]*\d)[\da-f]{6,}\b/g, '0')
    .replace(weekdaysAndMonths, '0')
    .replace(/\d+([.:,/-]\d+)*/g, '0')
    // Lessons wrap long option lists after a comma.
    .split(/\s+|(?<=,)/)
    .filter((token) => token !== '');
