import { createStubLab, type Lab, labExists, readLab } from '../../lab/lab.ts';
import { usageError } from '../../util/errors.ts';
import { DEFAULT_LAB_NAME, halabCommand } from '../../util/halab-command.ts';
import { DEFAULT_INCIDENT_LAB_NAME } from '../incident-lab-name.ts';

// Incidents run in a lab of their own, so the learner's course and cluster stay as they are.

/** Returns whether a lab exists and is used for incidents. */
export const isIncidentLab = (labName: string): boolean =>
  labExists(labName) && readLab(labName).state.isForIncidents === true;

/**
 * Returns the name of the lab for incidents, given the value of `--lab`.
 * @throws HalabError (exit 2) if that lab is used for a course.
 */
export function getIncidentLabName(labOption: string): string {
  const labName = labOption === DEFAULT_LAB_NAME ? DEFAULT_INCIDENT_LAB_NAME : labOption;
  if (!labExists(labName) || isIncidentLab(labName)) return labName;
  throw usageError(
    `The lab "${labName}" is used for a course, and an incident would replace its VMs.`,
    `Give incidents a lab of their own: ${incidentCommand(`${labName.slice(0, 21)}-incidents`, 'start')}`,
  );
}

/** Formats a `halab incident` command for a lab, with `--lab` only if it is needed. */
export const incidentCommand = (labName: string, args: string): string =>
  halabCommand(labName === DEFAULT_INCIDENT_LAB_NAME ? null : labName, `incident ${args}`);

/** Returns a lab, or a placeholder with the default settings if it does not exist yet. */
export const readLabOrStub = (labName: string): Lab =>
  labExists(labName) ? readLab(labName) : createStubLab(labName);

/**
 * Checks that a lab can be used for lessons, whose checks would reveal the cause of an incident.
 * @throws HalabError (exit 2) if the lab is used for incidents.
 */
export function assertCourseLab(labName: string): void {
  if (isIncidentLab(labName))
    throw usageError(
      `The lab "${labName}" is used for incidents, so it has no lessons.`,
      `Show the current incident: ${incidentCommand(labName, 'show')}`,
    );
}
