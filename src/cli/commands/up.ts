import { type CourseState, openCourseState } from '../../app/course/course-state.ts';
import { incidentCommand } from '../../app/lab/incident-lab.ts';
import { type LabSettings, startLab } from '../../app/lifecycle/up.ts';
import { openLab } from '../../app/saved-work/open.ts';
import { getLesson } from '../../course/progress/pick.ts';
import { getPrerequisites } from '../../course/progress/progress.ts';
import { formatLoginCommand, runsIncidents, runsScenario } from '../../lab/state/lab.ts';
import type { ImportConsent } from '../../lab/transfer/transfer.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { withImportConsent } from '../confirm-import.ts';
import { type GlobalOptions, getLabName, printJson, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { withProgress } from '../with-progress.ts';

/**
 * Creates the lab if it does not exist, and starts its VMs. If an earlier `halab up` was
 * interrupted, this resumes from where it stopped.
 */
export async function runUpCommand(
  global: GlobalOptions,
  { json, ...settings }: Omit<LabSettings, 'purpose' | keyof ImportConsent> & { json: boolean },
): Promise<void> {
  const labName = getLabName(global);
  if (settings.sha256 !== undefined && settings.box === undefined)
    throw usageError(
      '--sha256 can only be used together with --box.',
      halabCommand(labName, 'up --box FILE --sha256 HASH'),
    );
  const signal = createInterruptSignal();
  if (settings.course !== undefined) {
    const { resolveCourseOption } = await import('./course.ts');
    settings.course = await resolveCourseOption(settings.course);
  }
  const lab = await withImportConsent(global, (consent) =>
    withProgress({ labName, json }, (emit) =>
      startLab(labName, { ...settings, ...consent }, { installMissing: global.yes, emit, signal }),
    ),
  );
  // Opening the lab reverts the faults that a killed drill left behind.
  await withProgress({ labName, json }, (emit) => openLab(labName, emit));
  if (json) printJson({ lab: labName, machines: lab.machines });
  else {
    if (settings.at !== undefined)
      printText(describeStart(await openCourseState(labName), settings.at));
    printText(`Log in to a VM: ${formatLoginCommand(lab)}`);
    if (!runsScenario(lab.state))
      printText(
        runsIncidents(lab.state)
          ? `Show the current incident: ${incidentCommand(labName, 'show')}`
          : `Start the guided course: ${halabCommand(labName)}`,
      );
  }
}

/** Says at which lesson a new lab starts, and how to take the skipped lessons later. */
function describeStart({ lab, course }: CourseState, lessonName: string): string {
  const lesson = getLesson(course, lessonName);
  const skipped = getPrerequisites(course, lesson).map(({ id }) => id);
  const start = `The lab is at the start of "${lesson.title}".`;
  if (skipped.length === 0) return start;
  return `${start} These lessons are marked as skipped: ${skipped.join(', ')}.\nTake a skipped lesson later: ${halabCommand(lab.state.name, 'reset LESSON')}`;
}
