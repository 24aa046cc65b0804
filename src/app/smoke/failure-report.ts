import { join } from 'node:path';
import { readLab } from '../../lab/state/lab.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { getHalabHome } from '../../util/paths.ts';
import { writeReport } from '../diagnosis/write-report.ts';

/**
 * Saves the logs and state of the VMs to "LAB-failed.tar.gz" after a test case fails, so that they
 * are still available once the lab is deleted. A note gives the path, or says why there is no report.
 */
export async function saveFailureReport(labName: string, emit: Emit): Promise<void> {
  const archive = join(getHalabHome(), `${labName}-failed.tar.gz`);
  const save = async (): Promise<void> => {
    await writeReport(readLab(labName), archive, emit);
    emit({
      type: 'note',
      code: 'evidence-kept',
      text: `Saved the logs and state of the VMs to ${archive}.`,
    });
  };
  await warnOnFailure(save(), (reason) =>
    emit({
      type: 'note',
      code: 'evidence-not-kept',
      text: `Could not save the logs and state of the VMs. ${reason}`,
    }),
  );
}
