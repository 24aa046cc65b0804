/**
 * Formats an outage's duration as "12.0 s", or as "22.0 s in total, longest gap 12.0 s" if the
 * service was interrupted several times. The web page imports this module, so it must not depend on
 * Node.
 */
export function formatOutageDuration(outage: {
  readonly seconds: number;
  readonly longestSeconds: number;
}): string {
  const total = `${outage.seconds.toFixed(1)} s`;
  if (outage.longestSeconds === outage.seconds) return total;
  return `${total} in total, longest gap ${outage.longestSeconds.toFixed(1)} s`;
}
