import { type DoctorResult, isBlocking, isInstallable } from '../../../lab/host/doctor-result.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { type Style, wrap } from '../style.ts';
import { getStdoutStyle } from './text.ts';

/**
 * Renders the host's requirements, one per line, and shows whether each is met. An unmet
 * requirement is followed by an explanation and, if a fix is known, by the fix.
 */
export function renderDoctorResults(
  results: readonly DoctorResult[],
  style: Style = getStdoutStyle(),
): string {
  return results.map((result) => renderDoctorResult(result, style)).join('\n');
}

/**
 * Renders unmet requirements before halab offers to install software. A requirement that the
 * installation meets takes one line. Only a requirement that the user must fix shows its fix.
 */
export function renderDoctorResultsBeforeFix(
  results: readonly DoctorResult[],
  style: Style = getStdoutStyle(),
): string {
  const render = (result: DoctorResult): string => {
    if (isBlocking(result) && isInstallable(result))
      return renderHeadline(result, resultLabels[result.status], style);
    return isInstallable(result) || (result.fix === null && !isBlocking(result))
      ? renderHeadline(result, result.found, style)
      : renderDoctorResult(result, style);
  };
  return results.map(render).join('\n');
}

const resultLabels = {
  ok: 'ok',
  missing: 'missing',
  'too-old': 'too old',
  warning: 'warning',
  unknown: 'could not be checked',
} as const;

function renderHeadline(result: DoctorResult, text: string, style: Style): string {
  const { symbols } = style;
  const symbol = isBlocking(result)
    ? style.bad(symbols.bad)
    : result.status === 'ok'
      ? style.good(symbols.good)
      : style.warning(result.status === 'unknown' ? '?' : symbols.warning);
  return wrap(stripControlChars(`${result.title}: ${text}`), style.width, `${symbol} `, '  ');
}

function renderDoctorResult(result: DoctorResult, style: Style): string {
  const isPlain = result.status === 'ok' || (result.status === 'warning' && !result.needed);
  const label = isPlain ? '' : `${resultLabels[result.status]}: `;
  const line = renderHeadline(result, `${label}${result.found}`, style);
  if (result.status === 'ok') return line;
  const lines = [line];
  if (result.needed !== '')
    lines.push(wrap(stripControlChars(`Expected: ${result.needed}.`), style.width, '    '));
  if (result.fix !== null) {
    lines.push(wrap(stripControlChars(`Fix: ${result.fix.explanation}`), style.width, '    '));
    for (const command of result.fix.commands)
      lines.push(`        ${style.code(stripControlChars(command))}`);
  }
  return lines.join('\n');
}
