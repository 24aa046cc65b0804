/**
 * Quotes any text as a single literal word for a POSIX shell (POSIX.1-2024, Shell Command Language,
 * 2.2.2).
 */
export const shellQuote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/**
 * Formats a command so that the user can paste it into a shell. Quotes only the arguments that need
 * it.
 */
export const formatShellCommand = (command: readonly string[]): string =>
  command.map((arg) => (/^[\w@%+=:,./-]+$/.test(arg) ? arg : shellQuote(arg))).join(' ');
