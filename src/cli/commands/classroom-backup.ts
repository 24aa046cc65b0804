import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { backUpClassroom, checkBackup, restoreClassroom } from '../../classroom/backup.ts';
import { formatBytes } from '../../util/format-size.ts';
import { halabCommand } from '../../util/halab-command.ts';
import type { GlobalOptions } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { printParagraphs } from '../terminal/print.ts';
import { withProgress } from '../with-progress.ts';

export async function runClassroomBackupCommand(
  _global: GlobalOptions,
  file: string,
): Promise<void> {
  const signal = createInterruptSignal();
  await withProgress({ labName: null }, (emit) => backUpClassroom(resolve(file), emit, signal));
  printParagraphs(
    `Wrote ${file} (${formatBytes(statSync(file).size)}). It contains the secrets of the class, so keep it private.`,
  );
}

export async function runClassroomRestoreCommand(
  _global: GlobalOptions,
  file: string,
  { check, seatDir }: { check: boolean; seatDir?: string },
): Promise<void> {
  const signal = createInterruptSignal();
  await withProgress({ labName: null }, (emit) =>
    (check ? checkBackup : restoreClassroom)(resolve(file), { seatDir, emit, signal }),
  );
  printParagraphs(
    check
      ? `The backup ${file} is complete and valid. Nothing was restored.`
      : `Restored the classroom. Review service/classroom.env and start the service, or run "${halabCommand(null, 'classroom start')}" with the same options as before.`,
  );
}
