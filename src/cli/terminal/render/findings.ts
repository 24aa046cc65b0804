import { type Finding, isBlocking } from '../../../lab/host/findings.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { type Style, wrap } from '../style.ts';
import { getStdoutStyle } from './text.ts';

/**
 * Renders the host's requirements, one per line, and shows whether each is met. An unmet
 * requirement is followed by an explanation and, if a fix is known, by the fix.
 */
export function renderFindings(
  findings: readonly Finding[],
  style: Style = getStdoutStyle(),
): string {
  return findings.map((finding) => renderFinding(finding, style)).join('\n');
}

const findingLabels = {
  ok: 'ok',
  missing: 'missing',
  'too-old': 'too old',
  warning: 'warning',
  unknown: 'could not be checked',
} as const;

function renderFinding(finding: Finding, style: Style): string {
  const { symbols } = style;
  const symbol = isBlocking(finding)
    ? style.bad(symbols.bad)
    : finding.status === 'ok'
      ? style.good(symbols.good)
      : style.warning(finding.status === 'unknown' ? '?' : symbols.warning);
  const label = finding.status === 'ok' ? '' : `${findingLabels[finding.status]}: `;
  const line = wrap(
    stripControlChars(`${finding.title}: ${label}${finding.found}`),
    style.width,
    `${symbol} `,
    '  ',
  );
  if (finding.status === 'ok') return line;
  const lines = [
    line,
    wrap(stripControlChars(`Expected: ${finding.needed}.`), style.width, '    '),
  ];
  if (finding.fix !== null) {
    lines.push(wrap(stripControlChars(`Fix: ${finding.fix.explanation}`), style.width, '    '));
    for (const command of finding.fix.commands)
      lines.push(`        ${style.code(stripControlChars(command))}`);
  }
  return lines.join('\n');
}
