import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'rolldown';
import { getLoaderHash } from '../../src/app/course/course-cache.ts';
import { distDir, packageRoot } from '../../src/util/paths.ts';
import { stubAliases } from '../stubs/aliases.ts';
import { describeDependencies } from './dependencies.ts';

/** The source map of the generated Kubernetes client would be a third of the package's size. */
const omitKubernetesSourceMap: Plugin = {
  name: 'omit-kubernetes-source-map',
  generateBundle(_, bundle) {
    for (const file of Object.keys(bundle))
      if (/^bundle\/kubernetes-.*\.map$/.test(file)) delete bundle[file];
  },
};

/**
 * OpenPGP.js is under the LGPL, so users must be able to replace it. The bundle therefore imports
 * the library's own file, unchanged and not minified.
 */
const copyOpenPgp: Plugin = {
  name: 'copy-openpgp',
  generateBundle() {
    const source = readFileSync(join(packageRoot, 'node_modules/openpgp/dist/node/openpgp.mjs'));
    this.emitFile({ type: 'asset', fileName: 'bundle/openpgp.mjs', source });
    // Section 4 of the LGPL also requires the text of the GPL, which the npm package lacks.
    const gpl = readFileSync(join(packageRoot, 'scripts/build/GPL-3.0.txt'));
    this.emitFile({ type: 'asset', fileName: 'bundle/GPL-3.0.txt', source: gpl });
  },
  // A stub stays in the module graph, so that the SBOM and LICENSES.txt list the package.
  load: {
    filter: { id: /node_modules\/openpgp\// },
    handler: () => "export { readCleartextMessage, readKeys, verify } from 'openpgp-copy';",
  },
};

/**
 * Bundles halab and its dependencies into dist/, so that a command loads few files. Node needs
 * about half a millisecond for each file that it imports. Lazy imports stay in separate files.
 */
export async function bundleCli(): Promise<void> {
  await build({
    cwd: packageRoot,
    input: {
      main: 'src/main.ts',
      'lab-daemon': 'src/lab/daemon/main.ts',
      'vagrant-bridge': 'src/lab/lifecycle/vagrant-bridge.ts',
    },
    platform: 'node',
    external: ['openpgp-copy'],
    // On a slow host, this report would show up in the output of `npm start`.
    checks: { pluginTimings: false },
    plugins: [...describeDependencies('bundle'), omitKubernetesSourceMap, copyOpenPgp],
    resolve: { alias: stubAliases },
    transform: {
      define: {
        // CommonJS dependencies expect these two variables.
        __filename: 'import.meta.filename',
        __dirname: 'import.meta.dirname',
        bundledLoaderHash: JSON.stringify(getLoaderHash()),
      },
    },
    output: {
      dir: distDir,
      entryFileNames: ({ name }) => (name === 'main' ? 'main.js' : `bundle/${name}.js`),
      chunkFileNames: 'bundle/[name]-[hash].js',
      paths: { 'openpgp-copy': './openpgp.mjs' },
      sourcemap: true,
      // Less text to parse shortens the startup. Names are kept, so stack traces stay readable.
      minify: { mangle: false, compress: true },
      // License comments are kept.
      comments: { jsdoc: false },
      // One file each for the argument parser, for shell completion, and for the commands that need
      // no VM, so that each of them loads as few files as possible.
      codeSplitting: {
        groups: [
          { name: 'command-line', test: /cli\/program\.ts$/, priority: 3 },
          { name: 'course', test: /cli\/complete\.ts$/, priority: 2 },
          { name: 'study', test: /cli\/commands\/(lessons|learn|hint|solution)\.ts$/, priority: 1 },
        ],
      },
    },
  });
}
