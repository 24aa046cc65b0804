import { type LabSettings, startLab } from '../../app/lifecycle/up.ts';
import { openSession } from '../../app/session/open.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printJson } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { withProgress } from '../with-progress.ts';

/**
 * Creates the lab if it does not exist, and starts its VMs. If an earlier `halab up` was
 * interrupted, this resumes from where it stopped.
 */
export async function runUpCommand(
  global: GlobalOptions,
  { json, ...settings }: LabSettings & { json: boolean },
): Promise<ExitCode> {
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
  const lab = await withProgress({ labName, json }, (emit) =>
    startLab(labName, settings, { installMissing: global.yes, emit, signal }),
  );
  // Opening a session reverts the faults that a killed drill left behind.
  await withProgress({ labName, json }, (emit) => openSession(labName, emit));
  if (json) printJson({ lab: labName, machines: lab.machines, provider: lab.state.provider });
  else {
    print(`Log in to a VM: ${halabCommand(labName, 'shell node1')}`);
    print(`Start the guided course: ${halabCommand(labName)}`);
  }
  return ExitCode.success;
}
