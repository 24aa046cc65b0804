import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

const tests = readdirSync(join(import.meta.dirname, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.test.ts'))
  .map((file) => join('test', file));

/** Tests that have something take the place of a module, set what a module reads as it is loaded, or load it anew. */
const alone = tests.filter((file) =>
  /vi\.(mock|doMock|hoisted|resetModules)\(/.test(
    readFileSync(join(import.meta.dirname, file), 'utf8'),
  ),
);

/** Tests of what is for Linux alone: left out by `npm run test:mac`. */
const leftOut =
  process.env.TEST_AS_ON === undefined
    ? []
    : [
        'test/lab/providers/rootless/**',
        'test/lab/host/session.test.ts',
        'test/util/build-place.test.ts',
      ];

const standIn = (name: string): string =>
  join(import.meta.dirname, 'scripts', 'stubs', `${name}.ts`);

export default defineConfig({
  // Vite would warn of each source map that leads to no file, as all of @actions/workflow-parser do.
  logLevel: 'error',
  // As in scripts/bundle.ts: each worker would load 190 languages to colour code with.
  resolve: { alias: { 'cli-highlight': standIn('highlight'), 'node-emoji': standIn('emoji') } },
  test: {
    globalSetup: ['test/support/global-setup.ts'],
    setupFiles: ['test/support/setup.ts'],
    // A limit is to find a test that hangs, not a computer that is slow or has much else to do: some tests read and judge all
    // lessons, or wait for many things, and for each as long as test/support/wait.ts says.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // Half of a test's time is waiting: for programs, machines in memory, clocks. So there are more workers than cores; but not many
    // more, since each takes hundreds of MiB. (On the command line a project's own number is not heard.)
    maxWorkers: Number(process.env.TEST_WORKERS ?? availableParallelism() + 2),
    // The first imports JSON as bundlers do, which Node alone refuses; the second imports what has a stand-in above.
    server: { deps: { inline: ['@actions/workflow-parser', 'marked-terminal'] } },
    // A worker keeps what it has loaded for its next file: loading everything anew for each took a third of all time.
    projects: [
      { extends: true, test: { name: 'alone', include: alone, exclude: leftOut } },
      {
        extends: true,
        test: {
          name: 'together',
          include: ['test/**/*.test.ts'],
          exclude: [...alone, ...leftOut],
          isolate: false,
        },
      },
    ],
  },
});
