import { type Finding, isBlocking, isInstallable } from '../../../lab/host/findings.ts';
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

/**
 * Renders unmet requirements before halab offers to install software. A requirement that the
 * installation meets takes one line. Only a requirement that the user must fix shows its fix.
 */
export function renderFindingsBeforeFix(
  findings: readonly Finding[],
  style: Style = getStdoutStyle(),
): string {
  const render = (finding: Finding): string => {
    if (isBlocking(finding) && isInstallable(finding))
      return renderHeadline(finding, findingLabels[finding.status], style);
    return isInstallable(finding) || (finding.fix === null && !isBlocking(finding))
      ? renderHeadline(finding, finding.found, style)
      : renderFinding(finding, style);
  };
  return findings.map(render).join('\n');
}

const findingLabels = {
  ok: 'ok',
  missing: 'missing',
  'too-old': 'too old',
  warning: 'warning',
  unknown: 'could not be checked',
} as const;

function renderHeadline(finding: Finding, text: string, style: Style): string {
  const { symbols } = style;
  const symbol = isBlocking(finding)
    ? style.bad(symbols.bad)
    : finding.status === 'ok'
      ? style.good(symbols.good)
      : style.warning(finding.status === 'unknown' ? '?' : symbols.warning);
  return wrap(stripControlChars(`${finding.title}: ${text}`), style.width, `${symbol} `, '  ');
}

function renderFinding(finding: Finding, style: Style): string {
  const isPlain = finding.status === 'ok' || (finding.status === 'warning' && !finding.needed);
  const label = isPlain ? '' : `${findingLabels[finding.status]}: `;
  const line = renderHeadline(finding, `${label}${finding.found}`, style);
  if (finding.status === 'ok') return line;
  const lines = [line];
  if (finding.needed !== '')
    lines.push(wrap(stripControlChars(`Expected: ${finding.needed}.`), style.width, '    '));
  if (finding.fix !== null) {
    lines.push(wrap(stripControlChars(`Fix: ${finding.fix.explanation}`), style.width, '    '));
    for (const command of finding.fix.commands)
      lines.push(`        ${style.code(stripControlChars(command))}`);
  }
  return lines.join('\n');
}
