import leven from 'leven';

/**
 * Appends a spelling suggestion to a "not found" message, as in `There is no lesson "qorum". Did
 * you mean "quorum"?`. If no candidate is similar to the input, appends only a full stop.
 */
export const appendSuggestion = (
  message: string,
  input: string,
  candidates: readonly string[],
): string => `${message}${formatSuggestion(input, candidates) || '.'}`;

/**
 * Returns a suffix for an error message that suggests a correction for a mistyped name. The suffix
 * names the candidate that is most similar to the input. For example, the input "qorum" could give
 * `. Did you mean "quorum"?`. Returns an empty string if no candidate is similar enough.
 */
export function formatSuggestion(input: string, candidates: readonly string[]): string {
  const nearest = findNearest(input, candidates);
  return nearest === undefined ? '' : `. Did you mean "${nearest}"?`;
}

/** Returns the candidate that is most similar to a mistyped name, if any is similar enough. */
export function findNearest(input: string, candidates: readonly string[]): string | undefined {
  const tolerance = input.length < 4 ? 1 : Math.max(2, Math.floor(input.length / 3));
  const [nearest] = candidates
    .map((candidate) => ({ candidate, distance: leven(input.toLowerCase(), candidate) }))
    .filter((entry) => entry.distance > 0 && entry.distance <= tolerance)
    .toSorted((a, b) => a.distance - b.distance);
  return nearest?.candidate;
}
