import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDiskFull } from '../../util/errors.ts';
import { getClassroomDir } from './state.ts';

/**
 * Appends an entry to the audit log. On a full disk, the entry goes to standard error instead,
 * because the instructor must still be able to export the results and free space.
 * @throws Any other file system error.
 */
export function writeAuditEntry(entry: object): void {
  const line = `${JSON.stringify({ time: new Date().toISOString(), ...entry })}\n`;
  try {
    appendFileSync(join(getClassroomDir(), 'audit.jsonl'), line, { mode: 0o600 });
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    process.stderr.write(line);
  }
}
