import { stripVTControlCharacters } from 'node:util';

/**
 * Removes ANSI escape sequences and all control characters except the line feed, and expands tabs.
 * Text from a VM or a lesson must not control the user's terminal, and XML forbids these
 * characters.
 */
export const stripControlChars = (text: string): string =>
  stripVTControlCharacters(text)
    .replaceAll('\r\n', '\n')
    .replaceAll('\t', '    ')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern exists to remove them.
    .replace(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/g, '');
