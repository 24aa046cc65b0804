import { join } from 'node:path';
import { readLab } from '../../lab/state/lab.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { getHalabHome } from '../../util/paths.ts';
import { collectReport } from '../diagnosis/collect-report.ts';
import { createSession } from '../session/session.ts';

/**
 * Saves the logs and state of the VMs to "LAB-failed.tar.gz" after a test case fails, so that they
 * are still available once the lab is deleted. A note gives the path, or says why there is no report.
 */
export async function saveFailureReport(labName: string, emit: Emit): Promise<void> {
  await warnOnFailure(writeReport(labName, emit), (reason) =>
    emit({
      type: 'note',
      code: 'evidence-not-kept',
      text: `Could not save the logs and state of the VMs. ${reason}`,
    }),
  );
}

async function writeReport(labName: string, emit: Emit): Promise<void> {
  const session = await createSession(readLab(labName), emit);
  const { lab, shell, engine } = session;
  const archive = join(getHalabHome(), `${labName}-failed.tar.gz`);
  const facts = { power: await engine.getStates(), state: await session.observe() };
  await collectReport(lab, archive, { shell, run: runLocally, facts });
  emit({
    type: 'note',
    code: 'evidence-kept',
    text: `Saved the logs and state of the VMs to ${archive}.`,
  });
}
