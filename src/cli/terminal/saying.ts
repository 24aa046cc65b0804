import { renderText } from './render.ts';

/** Writes paragraphs; strings that are rendered already keep their lines. */
export function say(...texts: readonly string[]): void {
  for (const text of texts)
    process.stdout.write(`${text === '' ? '' : text.includes('\n') ? text : renderText(text)}\n`);
}

/** Writes text that is rendered already, with a free line before it. */
export const show = (text: string): void => {
  process.stdout.write(`\n${text}\n`);
};
