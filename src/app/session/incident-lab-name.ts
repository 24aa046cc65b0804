/** The lab in which incidents run unless `--lab` names another. The web page imports this too. */
export const DEFAULT_INCIDENT_LAB_NAME = 'incident';
