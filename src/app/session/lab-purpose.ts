import { labExists } from '../../lab/state/lab.ts';
import { isIncidentLab } from './incident-lab.ts';
import { DEFAULT_INCIDENT_LAB_NAME } from './incident-lab-name.ts';

/** Returns whether a lab is used for incidents, or will be once the first incident creates it. */
export const isMeantForIncidents = (labName: string): boolean =>
  labExists(labName) ? isIncidentLab(labName) : labName === DEFAULT_INCIDENT_LAB_NAME;
