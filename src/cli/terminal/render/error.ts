import { inspect } from 'node:util';
import { HalabError } from '../../../util/errors.ts';
import { stripControlChars } from '../../../util/sanitize.ts';
import { detectStyle, type Style, wrap } from '../style.ts';
import { renderText } from './text.ts';

/**
 * Renders an error with its message, its reason and the suggested next step. An error that is not a
 * HalabError is presented as a bug in halab, with its stack trace. With `verbose`, a HalabError
 * also shows its stack trace.
 */
export function renderError(
  error: unknown,
  options: { verbose?: boolean; style?: Style } = {},
): string {
  const style = options.style ?? detectStyle(process.stderr);
  const symbol = style.bad(style.symbols.bad);
  if (!(error instanceof HalabError)) {
    const message = error instanceof Error ? error.message : String(error);
    return [
      wrap(
        style.bold(stripControlChars(`Internal error (this is a bug in halab): ${message}`)),
        style.width,
        `${symbol} `,
        '  ',
      ),
      stripControlChars(error instanceof Error ? (error.stack ?? '') : inspect(error)),
      wrap(
        'Please report this bug and include the lines above. The data on the machines is not affected, and you can run the command again.',
        style.width,
      ),
    ].join('\n');
  }
  const lines = [
    wrap(style.bold(stripControlChars(error.message)), style.width, `${symbol} `, '  '),
  ];
  if (error.reason !== undefined && error.reason.trim() !== '')
    lines.push(wrap(stripControlChars(error.reason.trimEnd()), style.width, '  '));
  if (error.next !== undefined) lines.push(renderText(`Next: ${error.next}`, style, '  '));
  if (options.verbose === true) lines.push(stripControlChars(inspect(error)));
  return lines.join('\n');
}
