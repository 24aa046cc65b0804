import type { Fencing } from '../state.ts';
import { parseResult } from './pacemaker.ts';
import { everyElement, type XmlElement } from './xml.ts';

/**
 * Reads `stonith_admin --output-as=xml --history=* --verbose` (stonith_admin(8)); crm_mon tells the same in its `fence_history`.
 * @throws Error with the tool's own message when it reports a failure.
 */
export const parseFencings = (text: string): Fencing[] =>
  everyElement(parseResult('stonith_admin', text))
    .filter(({ name }) => name === 'fence_event')
    .map(fencingOf);

function fencingOf({ attributes }: XmlElement): Fencing {
  const { target = '', action = '', status, delegate, completed } = attributes;
  return {
    target,
    action,
    status: status === 'success' || status === 'failed' ? status : 'pending',
    by: delegate ?? null,
    at: completed === undefined ? null : momentOf(completed),
    reason: attributes['exit-reason'] ?? '',
  };
}

/** "2026-12-17 17:18:53.123456Z" or "2026-12-17 18:18:53 +01:00" in milliseconds since the epoch; null when it is no such time. */
function momentOf(text: string): number | null {
  const [, day, time, zone] =
    /^([\d-]+) ([\d:]+(?:\.\d{1,3})?)\d* ?(Z|[+-][\d:]+)$/.exec(text) ?? [];
  const moment = Date.parse(`${day}T${time}${zone}`);
  return Number.isNaN(moment) ? null : moment;
}
