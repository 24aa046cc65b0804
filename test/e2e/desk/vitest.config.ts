import { defineConfig } from 'vitest/config';
import { halabHome } from '../../../src/system/paths.ts';

// `npm run e2e:desk`: the built page in a real browser. Apart from `npm test`, which needs none.
export default defineConfig({
  test: {
    include: ['test/e2e/desk/**/*.browser.ts'],
    globalSetup: ['test/shared.ts'],
    setupFiles: ['test/setup.ts'],
    provide: { halabHome: halabHome() },
    testTimeout: 600_000,
    hookTimeout: 120_000,
    fileParallelism: false,
  },
});
