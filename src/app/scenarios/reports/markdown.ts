import type { Report } from './report.ts';
import {
  formatPhases,
  formatRow,
  formatRunName,
  formatTotals,
  listCommands,
  listProblems,
  needsExplanation,
  summarizeTrials,
  tableHead,
} from './text.ts';

/** The texts include output of the VMs, which must not become links, images or HTML. */
const escapeText = (text: string): string =>
  text.replaceAll(/[\\`*_[\]<>|&]/g, '\\$&').replaceAll('\n', ' ');

/** Formats the job summary for GitHub Actions. */
export function formatMarkdown(report: Report): string {
  const head = [...tableHead, 'Phases'];
  const rows = [
    head,
    head.map(() => '---'),
    ...summarizeTrials(report).map((result) => [...formatRow(result), formatPhases(result)]),
  ];
  const details = report.results
    .filter(needsExplanation)
    .flatMap((result) => [
      `### ${formatRunName(result)}: ${escapeText(result.trial.title)}`,
      ...listProblems(result).map(escapeText),
      ...listCommands(report, result).map(([label, command]) => `${label}:\n\n    ${command}`),
    ]);
  const blocks = [
    `## ${escapeText(report.title)}`,
    `**${formatTotals(report)}**`,
    report.hardware,
    escapeText(report.error ?? ''),
    rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n'),
    ...details,
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}
