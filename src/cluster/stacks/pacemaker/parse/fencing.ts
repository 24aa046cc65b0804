import type { Fencing } from '../../../pacemaker-state.ts';
import { parseResult } from './pacemaker.ts';
import { flattenElements, type XmlElement } from './xml.ts';

/**
 * Parses the fencing history from `stonith_admin --output-as=xml --history=* --verbose`. That
 * output has the same format as the `fence_history` element in crm_mon's XML.
 * @throws With the tool's error message if the tool reports a failure.
 */
export const parseFencings = (text: string): Fencing[] =>
  flattenElements(parseResult('stonith_admin', text))
    .filter(({ name }) => name === 'fence_event')
    .map(parseFencing);

function parseFencing({ attributes }: XmlElement): Fencing {
  const { target = '', action = '', status, delegate, completed } = attributes;
  return {
    target,
    action,
    status: status === 'success' || status === 'failed' ? status : 'pending',
    by: delegate ?? null,
    at: completed === undefined ? null : parseTimestamp(completed),
    reason: attributes['exit-reason'] ?? '',
  };
}

/**
 * Converts "2026-12-17 17:18:53.123456Z" or "2026-12-17 18:18:53 +01:00" to milliseconds since the
 * epoch. Returns null for any other format.
 */
function parseTimestamp(text: string): number | null {
  const [, day, time, zone] =
    /^([\d-]+) ([\d:]+(?:\.\d{1,3})?)\d* ?(Z|[+-][\d:]+)$/.exec(text) ?? [];
  const timestamp = Date.parse(`${day}T${time}${zone}`);
  return Number.isNaN(timestamp) ? null : timestamp;
}
