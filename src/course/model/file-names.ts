/** The directory of a course that holds its incidents. */
export const INCIDENTS_DIR = 'incidents';

/** The directory of a course that holds its exams. */
export const EXAMS_DIR = 'exams';

/** Returns whether halab reads a file of this name in the directory of the incidents or exams. */
export const isSeededFileName = (name: string): boolean =>
  /^[a-z][a-z0-9-]{0,59}\.yaml$/.test(name);

/**
 * Returns why a lesson cannot have an id, or null if it can. "incidents" and "exams" are the names
 * of directories. "incidents-CLUSTER" and "exams-EXAM" name the lab images that they start from.
 */
export function explainReservedLessonId(id: string): string | null {
  const dir = [INCIDENTS_DIR, EXAMS_DIR].find((name) => `${id}-`.startsWith(`${name}-`));
  return dir === undefined
    ? null
    : `the lesson id "${id}" is reserved; expected an id that is not "${dir}" and does not start with "${dir}-"`;
}

/** The kinds of course file that have a JSON Schema. */
export const fileKinds = ['lesson', 'incident', 'clusters', 'tickets', 'exam'] as const;

export type FileKind = (typeof fileKinds)[number];
