import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  export interface ProvidedContext {
    /** A directory shared by all test files of a run. */
    readonly shared: string;
  }
}

/** Creates the shared directory before the first test file and removes it after the last. */
export default function setup(project: TestProject): () => void {
  const shared = mkdtempSync(join(tmpdir(), 'halab-shared-'));
  project.provide('shared', shared);
  return () => rmSync(shared, { recursive: true, force: true });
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
