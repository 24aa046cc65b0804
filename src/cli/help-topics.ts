import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../util/paths.ts';

/**
 * Topics of `halab help` other than commands. Each has a file in docs/help and a man page section.
 */
export const helpTopics = [
  'lab',
  'vagrant',
  'boxes',
  'images',
  'courses',
  'incidents',
  'exams',
  'scenarios',
] as const;

/** Reads a file in docs/help. A topic's text is in TOPIC.md. */
export const readHelpFile = (name: string): string =>
  readFileSync(join(packageRoot, 'docs', 'help', name), 'utf8');
