import { defineConfig } from 'vitest/config';
import { getHalabHome } from '../../../src/util/paths.ts';

const vmSuites = ['test/e2e/web/{classroom,classroom-exam,exam,faults,incident,lesson}.browser.ts'];
const leakSuite = 'test/e2e/web/memory-leaks.browser.ts';

// Tests the built page in a real browser. These tests are separate because `npm test` needs none.
export default defineConfig({
  test: {
    globalSetup: ['test/support/global-setup.ts'],
    setupFiles: ['test/support/setup.ts'],
    provide: { halabHome: getHalabHome() },
    testTimeout: 600_000,
    hookTimeout: 120_000,
    fileParallelism: false,
    projects: [
      { extends: true, test: { name: 'vms', include: vmSuites } },
      { extends: true, test: { name: 'memory-leaks', include: [leakSuite] } },
      {
        extends: true,
        test: {
          name: 'in-memory',
          include: ['test/e2e/web/*.browser.ts'],
          exclude: [...vmSuites, leakSuite],
        },
      },
    ],
  },
});
