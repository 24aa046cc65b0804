import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { findFastTempDir } from './fast-temp-dir.ts';
import { createMacEnvironment } from './macos/simulate.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    /** A directory shared by all test files of a run. */
    readonly shared: string;
    /** The environment variables that simulate macOS, or null for the real host. */
    readonly macEnvironment: Record<string, string> | null;
  }
}

/** Creates the shared directories before the first test file and removes them after the last. */
export default function setup(project: TestProject): () => void {
  process.env.TMPDIR ??= findFastTempDir() ?? tmpdir();
  const shared = mkdtempSync(join(tmpdir(), 'halab-shared-'));
  project.provide('shared', shared);
  // In watch mode, the results that run-cache.ts has stored may be older than the source.
  project.onTestsRerun(() => rmSync(join(shared, 'results'), { recursive: true, force: true }));
  const macDir =
    process.env.TEST_AS_ON === 'darwin' ? mkdtempSync(join(tmpdir(), 'halab-mac-')) : null;
  project.provide('macEnvironment', macDir === null ? null : createMacEnvironment(macDir));
  return () => {
    for (const dir of [shared, macDir])
      if (dir !== null) rmSync(dir, { recursive: true, force: true });
  };
}

/**
 * Links a HALAB_HOME to the course cache that all tests share, because loading a course costs a
 * second of CPU time. Sharing is safe because entries are validated by content hash. setup.ts links
 * the shared directory into HOME, where child processes find it too.
 */
export function shareCourseCache(halabHome: string): void {
  const shared = join(process.env.HOME ?? '', 'shared');
  if (!existsSync(shared)) return;
  mkdirSync(halabHome, { recursive: true });
  symlinkSync(shared, join(halabHome, 'cache'));
}
