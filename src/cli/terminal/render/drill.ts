import { DRILL_HEADINGS } from '../../../app/drills/drill-status.ts';
import { formatOutageDuration } from '../../../app/drills/format-outage.ts';
import type { DrillResult } from '../../../app/drills/run.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { type Style, wrap } from '../style.ts';
import { renderExplanation } from './outage.ts';
import { getStdoutStyle } from './text.ts';
import { renderStatusSymbol, renderVerdicts } from './verdicts.ts';

/**
 * Renders a drill's result: the injected fault, the measured outage and the result of each check.
 */
export function renderDrill(result: DrillResult, style: Style = getStdoutStyle()): string {
  const { status } = result;
  const symbol = renderStatusSymbol(status, style);
  const head = style.bold(`${DRILL_HEADINGS[status]}: ${stripControlChars(result.title)}`);
  const parts = [
    wrap(head, style.width, `${symbol} `, '  '),
    wrap(stripControlChars(`Fault: ${result.fault}`), style.width, '  '),
  ];
  const { outage } = result;
  if (outage !== null) {
    const duration = formatOutageDuration(outage);
    const limitDescription =
      outage.limitSeconds === null
        ? 'in this drill, the service is not expected to recover'
        : `the longest allowed outage is ${outage.limitSeconds} s`;
    const outageLine = outage.recovered
      ? `Outage: ${duration}; ${limitDescription}.`
      : `Outage: still ongoing after ${duration}; ${limitDescription}.`;
    // The verdict's evidence explains how the outage was measured.
    parts.push(wrap(style.bold(outageLine), style.width, '  '));
    if (outage.recovered && outage.parts !== null)
      parts.push('', renderExplanation({ ...outage, parts: outage.parts }, style));
  }
  // A long outage is a consequence, so the checks that name its cause come first.
  const verdicts = [...result.verdicts, ...(outage === null ? [] : [outage.verdict])];
  if (verdicts.length > 0) parts.push('', renderVerdicts(verdicts, style));
  for (const { machine, text } of result.failure?.logs ?? [])
    parts.push(
      '',
      `  ${style.bold(`Problems in the journal of ${machine}:`)}`,
      ...text.split('\n').map((line) => wrap(line, style.width, '    ', '      ')),
    );
  if (result.overload !== null) parts.push('', wrap(result.overload, style.width, '  '));
  return parts.join('\n').trimEnd();
}
