import { tryReadText } from '../../util/read-file.ts';

/**
 * Reads another program's pid file. Returns null if the file is missing or invalid. The pid may
 * have been reused, so check the process's command line or environment before acting on it.
 */
export function readPid(file: string): number | null {
  const [, pid] = /^\s*([1-9]\d*)\s*$/.exec(tryReadText(file) ?? '') ?? [];
  return pid === undefined ? null : Number(pid);
}
