import { createLabActions } from '../app/actions/create-lab-actions.ts';
import { createIncidentActions } from '../app/actions/incident-actions.ts';
import { openCourseState } from '../app/course/course-state.ts';
import { defaultHandleDeps, type HandleDeps } from '../app/lab/handle.ts';
import { createWatcher } from '../app/live/leader-election.ts';
import { readOnlyDeps } from '../app/live/poller.ts';
import { readLab, runsIncidents } from '../lab/state/lab.ts';
import type { DeskOptions } from './desk.ts';

/** External dependencies of a desk. Tests replace them with an in-memory lab. */
export interface DeskDeps {
  readonly actions: HandleDeps;
  /** Used by the live view and the terminals, which must keep their SSH connections open. */
  readonly watcher: HandleDeps;
}

export const defaultDeskDeps: DeskDeps = { actions: defaultHandleDeps, watcher: readOnlyDeps };

/**
 * Loads what the desk of a lab needs. The caller must start the watcher.
 * @param installMissing Whether starting an incident may install missing host packages.
 * @param onlyCourse Limits the incidents and exams to those of one course.
 * @throws HalabError (exit 2) if the lab does not exist or its course is invalid.
 */
export async function loadDeskOptions(
  labName: string,
  installMissing: boolean,
  deps = defaultDeskDeps,
  onlyCourse?: string,
): Promise<DeskOptions> {
  const lab = readLab(labName);
  const isForIncidents = runsIncidents(lab.state);
  return {
    lab,
    courseState: await openCourseState(labName),
    incidents: isForIncidents
      ? createIncidentActions(labName, installMissing, onlyCourse)
      : undefined,
    watcher: await createWatcher(labName, deps.watcher),
    shell: deps.watcher.createShell(lab),
    getActions: async () => createLabActions(labName, await openCourseState(labName), deps.actions),
  };
}
