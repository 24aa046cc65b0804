import { stripControlChars } from '../../../util/sanitize.ts';
import { renderTable, type Style, wrap } from '../style.ts';
import { getStdoutStyle } from './text.ts';

/**
 * Renders a table, followed by "Name: value" lines whose values are aligned and wrapped.
 * @param details Pairs of a name and a value, such as ["Disk", "1.2 GB"].
 */
export function renderTableWithDetails(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  details: readonly (readonly [string, string])[],
  style: Style = getStdoutStyle(),
): string {
  const cells = rows.map((row) => row.map(stripControlChars));
  const indent = ' '.repeat(Math.max(...details.map(([name]) => name.length)) + 2);
  const lines = details.map(([name, value]) =>
    wrap(stripControlChars(value), style.width, `${name}:`.padEnd(indent.length), indent),
  );
  return [renderTable(head, cells, style), '', ...lines].join('\n');
}

/**
 * One kind of fault in a list. `durationSeconds` is null unless the fault reverts automatically.
 */
export interface FaultView {
  readonly kind: string;
  readonly description: string;
  readonly expectation: string;
  readonly durationSeconds: number | null;
}

/**
 * Renders the list of faults that halab can inject, each with its description and expected effect.
 */
export const renderFaults = (
  faults: readonly FaultView[],
  style: Style = getStdoutStyle(),
): string =>
  faults
    .map(({ kind, description, expectation, durationSeconds }) =>
      [
        style.bold(stripControlChars(kind)),
        wrap(
          stripControlChars(
            durationSeconds === null
              ? description
              : `${description} halab undoes this fault automatically after ${durationSeconds} s.`,
          ),
          style.width,
          '  ',
        ),
        wrap(stripControlChars(`Expected effect: ${expectation}`), style.width, '  '),
      ].join('\n'),
    )
    .join('\n');

/**
 * One checkpoint in a list. `lessonTitle` names the lesson at whose start it was taken, and is
 * absent if the user created it.
 */
export interface CheckpointView {
  readonly name: string;
  readonly lessonTitle?: string | undefined;
  readonly createdAt: string;
}

/**
 * Renders a table of checkpoints (saved snapshots of the lab), in the given order. Times are shown
 * in the local time zone.
 */
export function renderCheckpoints(
  checkpoints: readonly CheckpointView[],
  style: Style = getStdoutStyle(),
): string {
  const rows = checkpoints.map(({ name, lessonTitle, createdAt }) =>
    [
      name,
      new Date(createdAt).toLocaleString('sv-SE'),
      lessonTitle ? `start of "${lessonTitle}"` : 'created manually',
    ].map(stripControlChars),
  );
  return renderTable(['Name', 'Taken', 'Description'], rows, style);
}
