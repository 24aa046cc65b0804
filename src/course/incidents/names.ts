/** The directory of a course that holds its incidents. */
export const INCIDENTS_DIR = 'incidents';

/** Returns whether halab reads a file of this name in the directory of the incidents. */
export const isIncidentFileName = (name: string): boolean =>
  /^[a-z][a-z0-9-]{0,59}\.yaml$/.test(name);

/**
 * Returns why a lesson cannot have an id, or null if it can. "incidents" is the name of a
 * directory, and "incidents-CLUSTER" names the lab image of an incident's cluster.
 */
export const explainReservedLessonId = (id: string): string | null =>
  /^incidents(-|$)/.test(id)
    ? `the lesson id "${id}" is reserved; expected an id that is not "incidents" and does not start with "incidents-"`
    : null;
