import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { Incident } from '../model/incident.ts';
import type { Level } from '../model/levels.ts';
import { pickBySeed } from '../model/seed.ts';
import { appendSuggestion } from '../model/suggest.ts';

/** What the user asks for. Every field narrows the choice. */
export interface IncidentFilter {
  /** The id of a ticket, or of one incident. */
  readonly name?: string | undefined;
  readonly level?: Level | undefined;
}

/** Returns the name under which an incident is recorded as solved. */
export const getIncidentKey = ({ course, id }: Pick<Incident, 'course' | 'id'>): string =>
  `${course}/${id}`;

/**
 * Returns the incidents that match a filter.
 * @throws HalabError (exit 2) if there are none.
 */
export function filterIncidents(
  incidents: readonly Incident[],
  { name, level }: IncidentFilter,
): Incident[] {
  const next = `List the incidents: ${halabCommand(null, 'incident list')}`;
  const named = incidents.filter(
    ({ id, ticket }) => name === undefined || name === ticket.id || name === id,
  );
  if (name !== undefined && named.length === 0) {
    // Suggest only tickets, because the id of an incident reveals its cause.
    const tickets = [...new Set(incidents.map(({ ticket }) => ticket.id))];
    throw usageError(appendSuggestion(`There is no incident "${name}"`, name, tickets), next);
  }
  const matches = named.filter((incident) => level === undefined || incident.level === level);
  if (matches.length > 0) return matches;
  const owner = name === undefined ? 'The course' : `"${name}"`;
  throw usageError(`${owner} has no ${level === undefined ? '' : `${level} `}incidents.`, next);
}

/** Returns the incident that a seed selects from the candidates. */
export const pickIncident = (candidates: readonly Incident[], seed: number): Incident =>
  pickBySeed(candidates, seed, 'incident');

/**
 * Returns the first seed from `firstSeed` upwards that selects an unsolved incident. If all
 * candidates are solved, returns `firstSeed`.
 * @param solved The keys of the solved incidents.
 */
export function findUnsolvedSeed(
  candidates: readonly Incident[],
  solved: readonly string[],
  firstSeed: number,
): number {
  const isSolved = (incident: Incident): boolean => solved.includes(getIncidentKey(incident));
  if (candidates.every(isSolved)) return firstSeed;
  let seed = firstSeed;
  while (isSolved(pickIncident(candidates, seed))) seed += 1;
  return seed;
}
