import type { EvaluatedModules } from 'vite/module-runner';
import { afterAll, vi } from 'vitest';

// Gives each test file that mocks modules fresh copies of halab's modules, and no mocks of earlier
// files. Vitest's option `isolate` would start a process per file, which must load and compile all
// npm packages again. Vitest has no public function that removes all module mocks.

const { __vitest_mocker__: mocker, __vitest_worker__: worker } = globalThis as unknown as {
  __vitest_mocker__: { reset(): void };
  __vitest_worker__: { evaluatedModules: EvaluatedModules };
};

mocker.reset();
// `vi.resetModules()` keeps the results of mock factories.
for (const [id, node] of worker.evaluatedModules.idToModuleMap)
  if (id.startsWith('mock:') || (node.meta !== undefined && 'mockedModule' in node.meta))
    worker.evaluatedModules.invalidateModule(node);
vi.resetModules();

afterAll(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
});
