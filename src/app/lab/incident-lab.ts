import { labExists, readLab, runsIncidents, runsScenario } from '../../lab/state/lab.ts';
import { createScenarioLabError } from '../../lab/state/layout.ts';
import { usageError } from '../../util/errors.ts';
import {
  DEFAULT_INCIDENT_LAB_NAME,
  DEFAULT_LAB_NAME,
  halabCommand,
} from '../../util/halab-command.ts';

// Incidents and exams run in a lab of their own, so the learner's course and cluster stay as they
// are.

/** Returns whether a lab exists and is used for incidents. */
export const isIncidentLab = (labName: string): boolean =>
  labExists(labName) && runsIncidents(readLab(labName).state);

/** Returns whether a lab is used for incidents, or will be once the first incident creates it. */
export const isMeantForIncidents = (labName: string): boolean =>
  labExists(labName) ? isIncidentLab(labName) : labName === DEFAULT_INCIDENT_LAB_NAME;

/**
 * Returns the name of the lab for incidents, given the value of `--lab`.
 * @throws HalabError (exit 2) if that lab is used for a course.
 */
export function getIncidentLabName(labOption: string): string {
  const labName = labOption === DEFAULT_LAB_NAME ? DEFAULT_INCIDENT_LAB_NAME : labOption;
  assertNotCourseLab(labName);
  return labName;
}

/**
 * Checks that an incident or an exam may replace a lab's VMs.
 * @throws HalabError (exit 2) if the lab is used for a course.
 */
export function assertNotCourseLab(labName: string): void {
  if (!labExists(labName) || isIncidentLab(labName)) return;
  throw usageError(
    `The lab "${labName}" is used for a ${runsScenario(readLab(labName).state) ? 'scenario' : 'course'}, and an incident or an exam would replace its VMs.`,
    `Run the command again with another lab, such as --lab ${labName.slice(0, 21)}-incidents`,
  );
}

/** Formats a `halab incident` command for a lab, with `--lab` only if it is needed. */
export const incidentCommand = (labName: string, args: string): string =>
  halabCommand(labName === DEFAULT_INCIDENT_LAB_NAME ? null : labName, `incident ${args}`);

/** Formats a `halab exam` command for a lab, with `--lab` only if it is needed. */
export const examCommand = (labName: string, args: string): string =>
  halabCommand(labName === DEFAULT_INCIDENT_LAB_NAME ? null : labName, `exam ${args}`);

/**
 * Checks that a lab can be used for lessons, whose checks would reveal the cause of an incident.
 * @throws HalabError (exit 2) if the lab is used for incidents or a scenario.
 */
export function assertCourseLab(labName: string): void {
  if (labExists(labName) && runsScenario(readLab(labName).state))
    throw createScenarioLabError(labName);
  if (isMeantForIncidents(labName))
    throw usageError(
      `The lab "${labName}" is used for incidents and exams, so it has no lessons.`,
      `Show the current incident: ${incidentCommand(labName, 'show')}`,
    );
}
