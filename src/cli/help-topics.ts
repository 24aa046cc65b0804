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

/** Reads the Markdown text of a help topic from docs/help. */
export const readHelpTopic = (topic: (typeof helpTopics)[number]): string =>
  readFileSync(join(packageRoot, 'docs', 'help', `${topic}.md`), 'utf8');
