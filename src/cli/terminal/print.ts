import { renderText } from './render/text.ts';

/**
 * Prints each argument to stdout as a paragraph, wrapped to the terminal's width. An argument that
 * already contains line breaks is not wrapped.
 */
export function printParagraphs(...texts: readonly string[]): void {
  for (const text of texts)
    process.stdout.write(`${text === '' ? '' : text.includes('\n') ? text : renderText(text)}\n`);
}

/** Prints already rendered text to stdout, preceded by an empty line. */
export const printBlock = (text: string): void => {
  process.stdout.write(`\n${text}\n`);
};
