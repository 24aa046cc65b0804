import { join } from 'node:path';
import { build } from 'vite';
import { distDir, packageRoot } from '../../src/util/paths.ts';
import { describeDependencies } from './dependencies.ts';

/** Builds the web UI into dist/web/page. The page is self-contained, as its CSP requires. */
export async function bundlePage(): Promise<void> {
  await build({
    root: join(packageRoot, 'src', 'web', 'page'),
    configFile: false,
    logLevel: 'warn',
    // The server mounts the page under a random path, so all URLs must be relative.
    base: './',
    plugins: describeDependencies('.'),
    build: {
      outDir: join(distDir, 'web', 'page'),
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
