import type { FormattedVerdict, VerdictStatus } from '../../../checks/verdict.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { type Style, wrap } from '../style.ts';
import { getStdoutStyle } from './text.ts';

/**
 * Renders the results of a lesson's checks. Each result starts with a symbol for passed, failed or
 * unknown. It then states what the check expected and what halab found.
 */
export function renderVerdicts(
  verdicts: readonly FormattedVerdict[],
  style: Style = getStdoutStyle(),
): string {
  return verdicts.map((verdict) => renderVerdict(verdict, style)).join('\n');
}

/** Renders the result of one check. */
function renderVerdict({ status, expectation, evidence }: FormattedVerdict, style: Style): string {
  const symbol = renderStatusSymbol(status, style);
  // Some passing checks find exactly what they expect, which needs no second line.
  const addsNothing = ['', `${expectation}.`].includes(evidence.trim());
  const evidenceLines = addsNothing ? [] : [wrap(stripControlChars(evidence), style.width, '    ')];
  return [
    wrap(stripControlChars(expectation), style.width, `${symbol} `, '  '),
    ...evidenceLines,
  ].join('\n');
}

/**
 * Renders notes about typical beginner mistakes that halab found while checking the learner's work.
 * Returns an empty string if the list is empty.
 */
export function renderCommonMistakes(
  mistakes: readonly string[],
  style: Style = getStdoutStyle(),
): string {
  const symbol = style.warning(style.symbols.warning);
  return mistakes
    .map((text) => wrap(stripControlChars(`Note: ${text}`), style.width, `${symbol} `, '  '))
    .join('\n');
}

/**
 * Returns the coloured symbol for the status of a check: ✓ for passed, ✗ for failed, and ? if the
 * check could not be evaluated.
 */
export function renderStatusSymbol(status: VerdictStatus, style: Style): string {
  if (status === 'unknown') return style.warning('?');
  return status === 'passed' ? style.good(style.symbols.good) : style.bad(style.symbols.bad);
}
