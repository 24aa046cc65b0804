import { join } from 'node:path';
import { build } from 'vite';
import { distDir, packageRoot } from '../../src/util/paths.ts';
import { describeDependencies } from './dependencies.ts';

/**
 * Builds src/LAYER/page into dist/LAYER/page. The page is self-contained, as its CSP requires.
 * @param base The prefix of the URLs of the page's files.
 */
export async function bundlePage(layer: 'web' | 'classroom', base: string): Promise<void> {
  await build({
    root: join(packageRoot, 'src', layer, 'page'),
    configFile: false,
    logLevel: 'warn',
    base,
    plugins: describeDependencies('.'),
    build: {
      outDir: join(distDir, layer, 'page'),
      emptyOutDir: true,
      sourcemap: true,
      // On a slow host, this report would show up in the output of `npm start`.
      rolldownOptions: { checks: { pluginTimings: false } },
      // Inlined assets would require the CSP to allow data: URLs.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
    },
  });
}
