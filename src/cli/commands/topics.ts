import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../util/paths.ts';

/** What there is to read besides the help of the commands: docs/help has a file for each, and the manual page a section. */
export const topics = ['lab', 'providers', 'boxes', 'courses', 'watchdog'] as const;

/** The text on a topic, in Markdown. */
export const topicText = (topic: (typeof topics)[number]): string =>
  readFileSync(join(packageRoot, 'docs', 'help', `${topic}.md`), 'utf8');
