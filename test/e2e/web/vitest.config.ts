import { defineConfig } from 'vitest/config';
import { getHalabHome } from '../../../src/util/paths.ts';

// Tests the built page in a real browser. These tests are separate because `npm test` needs none.
export default defineConfig({
  test: {
    include: ['test/e2e/web/**/*.browser.ts'],
    globalSetup: ['test/support/global-setup.ts'],
    setupFiles: ['test/support/setup.ts'],
    provide: { halabHome: getHalabHome() },
    testTimeout: 600_000,
    hookTimeout: 120_000,
    fileParallelism: false,
  },
});
