import { emptyProgress } from '../../course/progress.ts';
import { type Progress, progressKind } from '../../course/progress-record.ts';
import { readRecord, writeRecord } from '../../util/record-file.ts';

/**
 * Reads progress from a file; empty when there is none. A file that is no progress is renamed and
 * its new name told in `setAside`.
 * @throws HalabError when a newer halab wrote it (exit 2), or when the file cannot be read (exit 3).
 */
export function readProgress(file: string): { progress: Progress; setAside: string | null } {
  const { record, setAside } = readRecord(file, progressKind);
  return { progress: record ?? emptyProgress(), setAside };
}

/** Writes progress, all of it or nothing. @throws HalabError when it cannot. */
export const writeProgress = (file: string, progress: Progress): void =>
  writeRecord(file, progressKind, progress);
