import { type OutageExplanation, tabulateExplanation } from '../../../cluster/outage/phases.ts';
import { renderTable, type Style } from '../style.ts';

/** Renders the phases of an outage and its key log lines as two indented tables. */
export function renderExplanation(explanation: OutageExplanation, style: Style): string {
  const narrow = { ...style, width: style.width - 2 };
  return tabulateExplanation(explanation)
    .map(({ head, rows }) => renderTable(head, rows, narrow))
    .join('\n\n')
    .replaceAll(/^(?=.)/gm, '  ');
}
