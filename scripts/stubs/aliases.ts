import { join } from 'node:path';

/**
 * Module aliases that replace three dependencies of marked-terminal in the bundle and in tests.
 * halab uses none of them, and they would take longer to load than the rest of halab:
 * cli-highlight loads 190 languages, and node-emoji loads a name for every emoji.
 */
export const stubAliases = {
  'cli-highlight': join(import.meta.dirname, 'highlight.ts'),
  'cli-table3': join(import.meta.dirname, 'table.ts'),
  'node-emoji': join(import.meta.dirname, 'emoji.ts'),
};
