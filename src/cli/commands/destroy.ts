import { destroyLabs } from '../../app/lifecycle/down.ts';
import { classroomExists } from '../../classroom/hub/state.ts';
import { listImages } from '../../lab/image/store.ts';
import { listLabNames } from '../../lab/state/lab.ts';
import { hasLabData } from '../../lab/state/layout.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, printNotice, printText } from '../context.ts';
import { requireConsent } from '../require-consent.ts';
import { withProgress } from '../with-progress.ts';

/** Deletes the lab, or every lab with `--all`. Prompts for confirmation unless `--yes` is given. */
export async function runDestroyCommand(
  global: GlobalOptions,
  options: { all: boolean },
): Promise<void> {
  if (options.all && global.isLabExplicit)
    throw usageError(
      `The options conflict: "--lab ${global.lab}" selects one lab, but "--all" selects every lab.`,
      `Run either ${halabCommand(global.lab, 'destroy')} or ${halabCommand(null, 'destroy --all')}`,
    );
  if (options.all && classroomExists())
    printNotice(
      `This host also has a classroom. To delete it: ${halabCommand(null, 'classroom destroy')}`,
    );
  const labNames = options.all ? listLabNames() : [getLabName(global)];
  if (!options.all && !hasLabData(global.lab)) {
    printText(`There is no lab named "${global.lab}", so there is nothing to delete.`);
    return;
  }
  if (labNames.length === 0) {
    printText('There are no labs to delete.');
    return;
  }
  const subject = `the ${labNames.length === 1 ? 'lab' : 'labs'} "${labNames.join('", "')}"`;
  await requireConsent(
    global,
    `Delete ${subject}, including all VMs, disks and progress?`,
    options.all
      ? halabCommand(null, 'destroy --all --yes')
      : halabCommand(global.lab, 'destroy --yes'),
  );
  await withProgress({ labName: null }, (emit) => destroyLabs(labNames, emit));
  printText(
    `Deleted ${subject}. halab kept the base box (the VM image) for future labs.\nTo delete the box too: ${halabCommand(null, 'box remove')}`,
  );
  if (listImages().length > 0)
    printText(
      `halab also kept the lab images. To delete them: ${halabCommand(null, 'image remove --all')}`,
    );
}
