// Builds the page of `halab desk` into dist/web/page: all that it needs, since it may load nothing from elsewhere.

import { fileURLToPath } from 'node:url';
import { build } from 'vite';
import { licences } from './licences.ts';

await build({
  root: fileURLToPath(new URL('../src/web/page', import.meta.url)),
  configFile: false,
  logLevel: 'warn',
  // It stands where the server puts it, and its files beside it.
  base: './',
  plugins: [licences('LICENSES.txt')],
  build: {
    outDir: fileURLToPath(new URL('../dist/web/page', import.meta.url)),
    emptyOutDir: true,
    // A data: address in a style is more to allow than a file.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
  },
});
