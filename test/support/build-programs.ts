import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'vite';

const root = fileURLToPath(new URL('../..', import.meta.url));

const standIn = (name: string): string => join(root, 'scripts', 'stubs', `${name}.ts`);

/** What a module finds beside itself (package.json, the lessons, a fixture) it is to find there when it is built, too. */
const atHome: Plugin = {
  name: 'at-home',
  enforce: 'pre',
  transform: (code, id) =>
    code.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(id).href)),
};

/**
 * Makes programs for Node of modules, as they are now (dist could be older), for tests that need real processes which
 * start fast. The folder lies in the project, whose package.json says that they are modules.
 * @param modules path in the project, without its ending, by the program's name
 * @returns the folder with NAME.js for each; whoever asks removes it.
 */
export async function buildPrograms(modules: Readonly<Record<string, string>>): Promise<string> {
  const cache = join(root, 'node_modules', '.cache');
  mkdirSync(cache, { recursive: true });
  const outDir = mkdtempSync(join(cache, 'halab-test-'));
  await build({
    configFile: false,
    logLevel: 'error',
    plugins: [atHome],
    // As in scripts/bundle.ts: 190 languages to colour code with would take longer than all else at each start.
    resolve: {
      alias: { 'cli-highlight': standIn('highlight'), 'node-emoji': standIn('emoji') },
    },
    // All in one file: Node takes a third of a second to find the hundreds of the packages. That one asks for its own name.
    ssr: { noExternal: true, external: ['write-file-atomic'] },
    build: {
      ssr: true,
      target: 'node20',
      outDir,
      emptyOutDir: false,
      minify: false,
      rollupOptions: {
        input: Object.fromEntries(
          Object.entries(modules).map(([name, path]) => [name, join(root, `${path}.ts`)]),
        ),
        output: { entryFileNames: '[name].js' },
      },
    },
  });
  return outDir;
}
