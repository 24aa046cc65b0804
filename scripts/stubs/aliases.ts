import { join } from 'node:path';

/**
 * Module aliases that replace four dependencies of marked-terminal in the bundle and in tests.
 * halab uses none of them, and they would take longer to load than the rest of halab:
 * emphasize loads 190 languages, node-emoji loads a name for every emoji, and terminal-image loads
 * image decoders.
 */
export const stubAliases = {
  'cli-table3': join(import.meta.dirname, 'table.ts'),
  emphasize: join(import.meta.dirname, 'highlight.ts'),
  'node-emoji': join(import.meta.dirname, 'emoji.ts'),
  'terminal-image': join(import.meta.dirname, 'image.ts'),
};
