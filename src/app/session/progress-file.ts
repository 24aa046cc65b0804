import { createEmptyProgress } from '../../course/progress/progress.ts';
import { type Progress, progressFileSpec } from '../../course/progress/progress-schema.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';

/**
 * Reads a progress file, or returns empty progress if it does not exist. A corrupt file is renamed,
 * and its new path is returned in `backupPath`.
 * @throws HalabError if a newer halab version wrote the file (exit 2) or it is unreadable (exit 3).
 */
export function readProgress(file: string): { progress: Progress; backupPath: string | null } {
  const { data, backupPath } = readStateFile(file, progressFileSpec);
  return { progress: data ?? createEmptyProgress(), backupPath };
}

/**
 * Writes a progress file atomically.
 * @throws HalabError if the file cannot be written.
 */
export const writeProgress = (file: string, progress: Progress): void =>
  writeStateFile(file, progressFileSpec, progress);
