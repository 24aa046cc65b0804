import * as z from 'zod';
import { parseIntervalSeconds } from '../cluster/stacks/pacemaker/parse/duration.ts';
import { parseScore } from '../cluster/stacks/pacemaker/parse/score.ts';

/** Accepts a YAML string, number or boolean and converts it to the string that Pacemaker stores. */
export const settingSchema = z.union([z.string(), z.number(), z.boolean()]).transform(String);

/**
 * Parses any of Pacemaker's spellings of a boolean (Pacemaker Explained, "Boolean"). Returns null
 * for other text.
 */
export function parseBoolean(text: string): boolean | null {
  const value = text.trim().toLowerCase();
  if (['true', 'on', 'yes', 'y', '1'].includes(value)) return true;
  if (['false', 'off', 'no', 'n', '0'].includes(value)) return false;
  return null;
}

/** Parses a score such as "100" or "-INFINITY" (Pacemaker Explained, "Scores"), or returns null. */
export function tryParseScore(text: string): number | null {
  const value = parseScore(text.trim(), Number.NaN);
  return Number.isNaN(value) ? null : value;
}

/**
 * Returns true if Pacemaker treats two setting values as equal, such as "yes" and "true", or "60s"
 * and "1min". They are compared as strings, booleans, scores and durations.
 */
export function isSameSetting(a: string, b: string): boolean {
  if (a.trim() === b.trim()) return true;
  return [parseBoolean, tryParseScore, parseIntervalSeconds].some((parse) => {
    const value = parse(a);
    return value !== null && value === parse(b);
  });
}
