import { createEmptyProgress } from '../../course/progress/progress.ts';
import { type Progress, progressFileSpec } from '../../course/progress/progress-schema.ts';
import type { Emit } from '../../util/events.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';

/**
 * Reads a progress file, or returns empty progress if it does not exist. Corruption is reported to
 * `emit`.
 * @throws HalabError if a newer halab version wrote the file (exit 2) or it is unreadable (exit 3).
 */
export const readProgress = (file: string, emit: Emit): Progress =>
  readStateFile(file, progressFileSpec, emit) ?? createEmptyProgress();

/**
 * Writes a progress file atomically.
 * @throws HalabError if the file cannot be written.
 */
export const writeProgress = (file: string, progress: Progress): void =>
  writeStateFile(file, progressFileSpec, progress);
