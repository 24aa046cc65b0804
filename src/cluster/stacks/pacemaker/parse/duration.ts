/**
 * The timeout that Pacemaker uses for an operation without a valid one
 * (PCMK_DEFAULT_ACTION_TIMEOUT_MS).
 */
export const DEFAULT_OPERATION_TIMEOUT_SECONDS = 20;

/** The prefix and length of each time unit, in the order in which Pacemaker tries them. */
const units: readonly [first: RegExp, milliseconds: number][] = [
  [/^(s|$)/i, 1000],
  [/^ms/i, 1],
  [/^us/i, 0.001],
  [/^m/i, 60_000],
  [/^h/i, 3_600_000],
];

/**
 * Converts a Pacemaker duration such as "20", "20s" or "1min" to seconds. Returns null if the
 * duration is invalid. As in Pacemaker 3.0.0, extra letters after the unit are ignored, and so are
 * digits after the decimal point. For example, "1.5minutes" is read as "1min" (crm_get_msec in
 * lib/common/strings.c).
 */
export function parseDurationSeconds(text: string): number | null {
  const match = /^\s*\+?(\d+)[\d.]*\s*(.*)$/s.exec(text);
  if (match === null) return null;
  const unit = units.find(([prefix]) => prefix.test(match[2] ?? ''))?.[1];
  return unit === undefined ? null : Math.floor(Number(match[1]) * unit) / 1000;
}

/**
 * Converts the timeout of a Pacemaker operation to seconds. Returns Pacemaker's default timeout if
 * the value is invalid or zero. Returns null if no timeout is set.
 */
export const parseTimeoutSeconds = (text: string | undefined): number | null =>
  text === undefined ? null : parseDurationSeconds(text) || DEFAULT_OPERATION_TIMEOUT_SECONDS;

/**
 * Converts a Pacemaker interval to seconds, or returns null if it is invalid. It accepts a plain
 * duration ("90s") or ISO 8601 ("PT1M30S"), like pcmk_parse_interval_spec.
 */
export function parseIntervalSeconds(text: string): number | null {
  if (!text.startsWith('P')) return parseDurationSeconds(text);
  // Years and months are not supported, because their length varies.
  const iso = /^P(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/.exec(text.trim());
  if (iso === null || text.trim().length < 3) return null;
  const [weeks = 0, days = 0, hours = 0, minutes = 0, rest = 0] = iso
    .slice(1)
    .map((part) => Number(part ?? 0));
  return (((weeks * 7 + days) * 24 + hours) * 60 + minutes) * 60 + rest;
}
