import { planUpgrade, upgradeLab } from '../../app/lifecycle/upgrade.ts';
import { incidentCommand } from '../../app/session/incident-lab.ts';
import { runsIncidents } from '../../lab/state/lab.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { isInteractive } from '../../util/tty.ts';
import { type GlobalOptions, getLabName, printText } from '../context.ts';
import { confirm } from '../terminal/prompt.ts';
import { withProgress } from '../with-progress.ts';
import { runUpCommand } from './up.ts';

/**
 * Replaces the VMs of a lab from an older halab version, and keeps the learner's progress. Prompts
 * for confirmation unless `--yes` is given.
 */
export async function runUpgradeLabCommand(global: GlobalOptions): Promise<ExitCode> {
  const labName = getLabName(global);
  const { lab, lesson } = await planUpgrade(labName, printNotesToStderr);
  const isForIncidents = runsIncidents(lab.state);
  if (!global.yes && !isInteractive())
    throw usageError(
      "An upgrade deletes the lab's VMs and needs confirmation, but there is no terminal to prompt in.",
      halabCommand(labName, 'upgrade-lab --yes'),
    );
  printText(
    isForIncidents
      ? 'halab keeps your solved incidents, but discards an open incident or exam.'
      : 'halab keeps your finished lessons.',
  );
  if (lesson !== null) printText(`The lesson "${lesson.title}" starts again on new VMs.`);
  const question = `Delete the VMs and checkpoints of the lab "${labName}"?`;
  if (!global.yes && !(await confirm(question, false))) throw usageError('Nothing was changed.');
  await withProgress({ labName }, (emit) => upgradeLab(labName, emit));
  if (!isForIncidents) return runUpCommand(global, { json: false });
  printText(`Start an incident: ${incidentCommand(labName, 'start')}`);
  return ExitCode.success;
}
