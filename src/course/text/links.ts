import type { Tokens } from 'marked';

/**
 * Returns whether Markdown made a link out of a word only because it starts with "www.". In a
 * lesson, such a word is a host name inside the lab, which the reader's browser cannot reach.
 */
export const isBareHostName = ({ raw }: Tokens.Link): boolean => raw.startsWith('www.');
