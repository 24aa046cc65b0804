import { vi } from 'vitest';

// Keeps short file locks inside the process. The real function starts flock(1) for every update of
// a state file, which takes longer than the update. Import this file before halab's modules.

vi.mock('../../src/util/flock.ts', async (importOriginal) => {
  const held = new Set<string>();
  return {
    ...(await importOriginal<object>()),
    withFileLockSync<T>(path: string, work: () => T): T {
      if (held.has(path)) throw new Error(`The lock ${path} is not reentrant.`);
      held.add(path);
      try {
        return work();
      } finally {
        held.delete(path);
      }
    },
  };
});
