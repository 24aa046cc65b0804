import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Plugin } from 'rolldown';
import { stubAliases } from '../../scripts/stubs/aliases.ts';
import { getRunCachePath } from './run-cache.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Pins `import.meta.url` to each module's source path, so that built modules still find the files
 * next to their source (package.json, lessons, fixtures).
 */
const preserveImportMetaUrl: Plugin = {
  name: 'preserve-import-meta-url',
  transform: {
    // The filter runs in native code, which spares thousands of modules a call into JavaScript.
    filter: { code: 'import.meta.url' },
    handler: (code, id) =>
      code.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(id).href)),
  },
};

const replaceModules = (replacements: Readonly<Record<string, string>>): Plugin => ({
  name: 'replace-modules',
  resolveId(source, importer = '') {
    const path = source.startsWith('.') ? relative(root, join(importer, '..', source)) : source;
    const replacement = replacements[path.replace(/\.ts$/, '')];
    const file = replacement && join(root, `${replacement}.ts`);
    return file === importer ? null : file;
  },
});

/**
 * Bundles modules from the current source (dist may be stale) into Node programs, for tests that
 * need real processes that start quickly. The output is inside the project, whose package.json
 * marks .js files as ES modules. A test run builds each set of programs once, and then copies it.
 * @param modules Project-relative paths without the extension, by program name.
 * @param replacements Modules to import in the place of others, both named in the same way. A
 * replacement can import its original.
 * @returns The directory that contains NAME.js for each program. The caller must remove it.
 */
export async function buildPrograms(
  modules: Readonly<Record<string, string>>,
  replacements: Readonly<Record<string, string>> = {},
): Promise<string> {
  const cache = join(root, 'node_modules', '.cache');
  mkdirSync(cache, { recursive: true });
  const outDir = mkdtempSync(join(cache, 'halab-test-'));
  const stored = getRunCachePath(['programs', modules, replacements]);
  if (stored !== null && existsSync(stored)) {
    cpSync(stored, outDir, { recursive: true });
    return outDir;
  }
  await bundle(modules, replacements, outDir);
  if (stored !== null) storeCopy(outDir, stored);
  return outDir;
}

/** Copies a directory so that other workers see all of it or nothing. */
function storeCopy(dir: string, target: string): void {
  const partial = `${target}.${process.pid}`;
  cpSync(dir, partial, { recursive: true });
  try {
    renameSync(partial, target);
  } catch (error) {
    // Another worker may have stored the same programs in the meantime.
    if (!existsSync(target)) throw error;
    rmSync(partial, { recursive: true });
  }
}

async function bundle(
  modules: Readonly<Record<string, string>>,
  replacements: Readonly<Record<string, string>>,
  outDir: string,
): Promise<void> {
  // Most callers find their programs in the cache, and need not load Rolldown.
  const { build } = await import('rolldown');
  await build({
    input: Object.fromEntries(
      Object.entries(modules).map(([name, path]) => [name, join(root, `${path}.ts`)]),
    ),
    platform: 'node',
    logLevel: 'silent',
    plugins: [
      preserveImportMetaUrl,
      Object.keys(replacements).length > 0 && replaceModules(replacements),
    ],
    // The rest is as in scripts/build/cli.ts.
    resolve: { alias: stubAliases },
    transform: { define: { __filename: 'import.meta.filename', __dirname: 'import.meta.dirname' } },
    output: { dir: outDir, comments: false },
  });
}
