import { stripVTControlCharacters } from 'node:util';

/**
 * Removes ANSI escape sequences and control characters from text. Line feeds are kept, and tabs
 * become spaces. This prevents text from a VM or a lesson from controlling the user's terminal. It
 * also removes the control characters that XML forbids.
 */
export const stripControlChars = (text: string): string =>
  stripVTControlCharacters(text)
    .replaceAll('\r\n', '\n')
    .replaceAll('\t', '    ')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern exists to remove them.
    .replace(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/g, '');
