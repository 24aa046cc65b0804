import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { stubAliases } from './scripts/stubs/aliases.ts';

const testFiles = readdirSync(join(import.meta.dirname, 'test'), {
  recursive: true,
  encoding: 'utf8',
})
  .filter((file) => file.endsWith('.test.ts'))
  .map((file) => join('test', file));

/**
 * Test files that mock or reload modules, or import a file NAME-mocks.ts that does. They cannot
 * share a module cache with other files.
 */
const isolatedFiles = testFiles.filter((file) =>
  /vi\.(mock|doMock|hoisted|resetModules)\(|-mocks\.ts'/.test(
    readFileSync(join(import.meta.dirname, file), 'utf8'),
  ),
);

/** Tests of Linux-only code, which macOS and `TEST_AS_ON=darwin npm test` skip. */
const skippedFiles =
  (process.env.TEST_AS_ON ?? process.platform) === 'linux'
    ? []
    : ['test/cluster/change-watcher.test.ts', 'test/lab/box/build-location.test.ts'];

export default defineConfig({
  // Vite would warn about every broken source map in @actions/workflow-parser.
  logLevel: 'error',
  resolve: {
    alias: {
      ...stubAliases,
      './parse-observation.ts': join(import.meta.dirname, 'test/support/cached-parser.ts'),
    },
  },
  test: {
    globalSetup: ['test/support/global-setup.ts', 'test/support/process-guard.ts'],
    setupFiles: ['test/support/setup.ts'],
    tags: [{ name: 'slow', description: 'Further cases that `npm test` leaves to `test:full`' }],
    // A larger young generation spares most garbage collections.
    execArgv: ['--max-semi-space-size=32'],
    // The timeouts should catch a test that hangs, not a slow or busy host. Some tests evaluate
    // every lesson, and others wait for many conditions in turn (see test/support/wait.ts).
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // Tests spend half their time waiting, so there are more workers than cores. Each worker needs
    // hundreds of MiB. Vitest ignores --maxWorkers for projects, hence the environment variable.
    maxWorkers: Number(process.env.TEST_WORKERS ?? availableParallelism() + 2),
    // The first package imports JSON in a way that only bundlers accept. The second needs the stubs.
    server: { deps: { inline: ['@actions/workflow-parser', 'marked-terminal'] } },
    coverage: { include: ['src/**/*.{ts,tsx}'], reporter: ['text-summary', 'html'] },
    // Reloading all modules for every file took a third of the run time, so most files share them.
    isolate: false,
    projects: [
      {
        extends: true,
        test: {
          name: 'isolated',
          include: isolatedFiles,
          exclude: skippedFiles,
          setupFiles: ['test/support/reset-modules.ts'],
        },
      },
      {
        extends: true,
        test: {
          name: 'shared',
          include: ['test/**/*.test.ts'],
          exclude: [...isolatedFiles, ...skippedFiles],
        },
      },
    ],
  },
});
