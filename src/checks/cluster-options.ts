import type { Cib, PacemakerStatus } from '../cluster/pacemaker-state.ts';
import { parseBoolean } from './settings.ts';

/**
 * The old names of the properties that Pacemaker 3.0.2 renamed (lib/common/options.c), by new name.
 * Earlier versions ignore the new names.
 */
const legacyNames: Readonly<Record<string, string>> = {
  'fencing-enabled': 'stonith-enabled',
  'fencing-action': 'stonith-action',
  'fencing-timeout': 'stonith-timeout',
  'fencing-max-attempts': 'stonith-max-attempts',
  'fencing-watchdog-timeout': 'stonith-watchdog-timeout',
  'fencing-reaction': 'fence-reaction',
};

const supportsNewNames = (version: string): boolean => {
  const [major = 0, minor = 0, patch = 0] = version.split(/[.+-]/).map(Number);
  return (major - 3 || minor || patch - 2) >= 0;
};

/**
 * Converts a cluster property to the name that it had before Pacemaker 3.0.2. For example,
 * fencing-enabled becomes stonith-enabled. Every Pacemaker version accepts the old names. A
 * property that was never renamed keeps its name.
 */
export const toLegacyName = (name: string): string =>
  (Object.hasOwn(legacyNames, name) ? legacyNames[name] : undefined) ?? name;

/**
 * Pacemaker 3.0.2 renamed some cluster properties. Given an old name such as "stonith-enabled",
 * this function returns the new name. Returns undefined if the property was not renamed.
 */
export const findNewName = (name: string): string | undefined =>
  Object.keys(legacyNames).find((newName) => legacyNames[newName] === toLegacyName(name));

/**
 * Converts cluster properties to the names that they had before Pacemaker 3.0.2. For example,
 * fencing-enabled becomes stonith-enabled. If both names are set, the value of the new name wins.
 * If the cluster runs a version before 3.0.2, the properties are returned unchanged, because those
 * versions ignore the new names.
 */
export function normalizeProperties(
  properties: Cib['properties'],
  { version }: Pick<PacemakerStatus, 'version'>,
): Record<string, string> {
  const normalized = { ...properties };
  if (!supportsNewNames(version)) return normalized;
  for (const [newName, legacyName] of Object.entries(legacyNames)) {
    const value = properties[newName];
    if (value === undefined) continue;
    delete normalized[newName];
    if (value !== '') normalized[legacyName] = value;
  }
  return normalized;
}

/**
 * Returns true if fencing is enabled. The stonith-enabled property is taken from the crm_mon status
 * or, if it is missing there, from the CIB. The default is true, as in Pacemaker.
 */
export const isFencingEnabled = (
  { properties }: Pick<Cib, 'properties'>,
  { options }: Pick<PacemakerStatus, 'options'>,
): boolean =>
  parseBoolean(options['stonith-enabled'] ?? '') ??
  parseBoolean(properties['stonith-enabled'] ?? '') ??
  true;

/** Returns true if the cluster-wide maintenance-mode property is set. */
export const isInMaintenanceMode = ({ properties }: Pick<Cib, 'properties'>): boolean =>
  parseBoolean(properties['maintenance-mode'] ?? 'false') === true;
