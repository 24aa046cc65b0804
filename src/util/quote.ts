/** A word as a POSIX shell takes it for what it is, whatever is in it (POSIX.1-2024, Shell Command Language, 2.2.2). */
export const shellQuote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** The command as a person could paste it into a shell: only words that need it are quoted. */
export const formatShellCommand = (command: readonly string[]): string =>
  command.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : shellQuote(word))).join(' ');
