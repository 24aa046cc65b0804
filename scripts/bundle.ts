// Joins halab and its libraries into few files: Node takes half a millisecond for each that it imports, and there are
// hundreds. What is imported only when it is needed stays in files of its own. dist/ also keeps each module by itself, for
// the other scripts here.

import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { loaderSum } from '../src/app/session/kept-course.ts';
import { licences } from './licences.ts';

const standIn = (name) => fileURLToPath(new URL(`./stubs/${name}.ts`, import.meta.url));

await build({
  input: {
    main: 'src/main.ts',
    'switch-daemon': 'src/lab/providers/lan/switch-daemon.ts',
    'fence-device-daemon': 'src/lab/providers/rootless/fence-device-daemon.ts',
  },
  platform: 'node',
  plugins: [licences('bundle/LICENSES.txt')],
  // marked-terminal loads 190 languages to colour code with, which takes longer than all else, and a name for each
  // emoji. halab lays code out itself and asks for no emoji.
  resolve: {
    alias: {
      'cli-highlight': standIn('highlight'),
      'node-emoji': standIn('emoji'),
    },
  },
  transform: {
    define: {
      // What CommonJS gives a module, and libraries of that kind expect.
      __filename: 'import.meta.filename',
      __dirname: 'import.meta.dirname',
      bundledLoaderSum: JSON.stringify(loaderSum()),
    },
  },
  output: {
    dir: 'dist',
    // One folder below dist/, as the modules that look for main.js beside their own folder.
    entryFileNames: ({ name }) => (name === 'main' ? 'main.js' : `bundle/${name}.js`),
    chunkFileNames: 'bundle/[name]-[hash].js',
    // Without the comments; but what a licence asks for stays.
    comments: { jsdoc: false },
    // A file each, with all that they import: for the command line, for what the Tab key needs, and for the
    // commands that ask no machine.
    codeSplitting: {
      groups: [
        { name: 'command-line', test: /cli\/commands\/(program|define\/.*)\.ts$/, priority: 3 },
        { name: 'course', test: /cli\/commands\/complete\.ts$/, priority: 2 },
        { name: 'study', test: /cli\/commands\/(lessons|learn|hint|solution)\.ts$/, priority: 1 },
      ],
    },
  },
});
