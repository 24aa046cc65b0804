import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  export interface ProvidedContext {
    /** A folder that all files of a run share. */
    readonly shared: string;
  }
}

/** Makes that folder before the first file, and removes it after the last. */
export default function setup(project: TestProject): () => void {
  const shared = mkdtempSync(join(tmpdir(), 'halab-shared-'));
  project.provide('shared', shared);
  return () => rmSync(shared, { recursive: true, force: true });
}

/**
 * Lets a home of halab's have the courses that were read in any other: to read one takes a second of the processor's time.
 * halab believes what it has kept by the contents of all that it was made from. test/support/setup.ts puts the link into HOME, where
 * the processes that a test starts find it too.
 */
export function shareCourses(halabHome: string): void {
  const shared = join(process.env.HOME ?? '', 'shared');
  if (!existsSync(shared)) return;
  mkdirSync(halabHome, { recursive: true });
  symlinkSync(shared, join(halabHome, 'cache'));
}
