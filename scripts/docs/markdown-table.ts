/** Formats a Markdown table. The columns whose heads are in `rightAligned` are aligned right. */
export function formatMarkdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  rightAligned: readonly string[] = [],
): string {
  const rule = head.map((name) => (rightAligned.includes(name) ? '---:' : '---'));
  const escapeCell = (cell: string) => cell.replaceAll('|', '\\|');
  return [head, rule, ...rows].map((row) => `| ${row.map(escapeCell).join(' | ')} |`).join('\n');
}
