/**
 * Parses a Pacemaker score (Pacemaker Explained, "Scores"). "INFINITY" and scores of 1,000,000 or
 * more become `Infinity`, and their negatives become `-Infinity`. Returns the fallback value for a
 * missing or invalid score.
 */
export function parseScore(text: string | undefined, fallback = 0): number {
  if (text === undefined) return fallback;
  if (/^\+?infinity$/i.test(text)) return Number.POSITIVE_INFINITY;
  if (/^-infinity$/i.test(text)) return Number.NEGATIVE_INFINITY;
  if (!/^[+-]?\d+$/.test(text)) return fallback;
  const number = Number(text);
  return Math.abs(number) >= 1_000_000 ? Math.sign(number) * Number.POSITIVE_INFINITY : number;
}
