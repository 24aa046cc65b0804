/**
 * Returns the first line of a command's output in double quotes, cut to 120 characters, for use in
 * a parse error. Returns "the output was empty" if there is no output.
 */
export function quoteFirstLine(text: string): string {
  const line = text.trim().split('\n', 1)[0] ?? '';
  if (line === '') return 'the output was empty';
  return line.length > 120 ? `"${line.slice(0, 120)} ..."` : `"${line}"`;
}

const MAX_SUMMARY_LENGTH = 200;

/** Joins the lines of a command's output with " | " and cuts the result to 200 characters. */
export function summarizeOutput(output: string): string {
  const line = output.trim().replaceAll(/\s*\n\s*/g, ' | ');
  return line.length > MAX_SUMMARY_LENGTH ? `${line.slice(0, MAX_SUMMARY_LENGTH)} ...` : line;
}
