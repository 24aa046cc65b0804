import { randomBytes } from 'node:crypto';
import { appendFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDiskFull } from '../../util/errors.ts';

/** Two copies of the state of 300 learners with 20 results each take about 5 MiB. */
const RESERVED_BYTES = 8 * 1024 * 1024;

/**
 * Runs a write that must succeed on a full disk too. A file in `dir` holds space for it, and takes
 * that space back at once, before the seats can use it.
 * @throws The errors of `write`, if even the reserved space is not enough.
 */
export function withReservedSpace(dir: string, write: () => void): void {
  const file = join(dir, 'reserved-space');
  try {
    write();
  } catch (error) {
    if (!isDiskFull((error as Error).cause)) throw error;
    rmSync(file, { force: true });
    write();
  }
  const missingBytes = RESERVED_BYTES - (statSync(file, { throwIfNoEntry: false })?.size ?? 0);
  try {
    // A file system that compresses would store zeros in no space.
    if (missingBytes > 0) appendFileSync(file, randomBytes(missingBytes), { mode: 0o600 });
  } catch (error) {
    // The write has succeeded, and a smaller reserve must not make it look like a failure.
    if (!isDiskFull(error) && (error as NodeJS.ErrnoException).code !== 'EFBIG') throw error;
  }
}
