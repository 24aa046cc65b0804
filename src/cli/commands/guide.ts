import { createLabActions } from '../../app/actions/create-lab-actions.ts';
import { openCourseState } from '../../app/course/course-state.ts';
import {
  assertCourseLab,
  getIncidentLabName,
  isMeantForIncidents,
} from '../../app/lab/incident-lab.ts';
import { ExitCode } from '../../util/errors.ts';
import { DEFAULT_LAB_NAME } from '../../util/halab-command.ts';
import { isInteractive } from '../../util/tty.ts';
import { type GlobalOptions, getLabName } from '../context.ts';
import type { IncidentContext } from '../terminal/guide/incidents.ts';
import { runGuide, runIncidentGuide } from '../terminal/guide/index.ts';
import type { GuideOptions } from '../terminal/guide/options.ts';
import { ensureLabRunning, printSetupPreview } from '../terminal/guide/setup.ts';
import { runLearnCommand } from './learn.ts';

/**
 * Starts or resumes the guided course in the terminal, or shows the incident menu in a lab for
 * incidents. This function is called when the user runs `halab` without a subcommand.
 * Without a terminal, it starts the lab and prints the current task, but only with `--yes`.
 */
export async function runGuideCommand(global: GlobalOptions): Promise<ExitCode> {
  const labName = getLabName(global);
  const options = { yes: global.yes };
  if (isMeantForIncidents(labName)) return runIncidentGuide(await openIncidents(labName, options));
  assertCourseLab(labName);
  const actions = createLabActions(labName, await openCourseState(labName));
  if (isInteractive())
    return runGuide(actions, options, () =>
      openIncidents(getIncidentLabName(DEFAULT_LAB_NAME), options),
    );
  if (options.yes) {
    await ensureLabRunning(actions, options);
    await runLearnCommand(global, undefined);
  } else await printSetupPreview(actions);
  return ExitCode.success;
}

async function openIncidents(labName: string, options: GuideOptions): Promise<IncidentContext> {
  // The guided course must not wait for the incident loader to be imported.
  const { createIncidentActions } = await import('../../app/actions/incident-actions.ts');
  return {
    incidents: createIncidentActions(labName, options.yes),
    lab: createLabActions(labName, await openCourseState(labName)),
    options,
  };
}
