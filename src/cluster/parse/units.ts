import type { Unit } from '../state.ts';

/**
 * Parses systemctl output into a map from unit name to unit state. A unit that systemd has not
 * loaded is reported as inactive.
 * @param loadedText The output of `systemctl list-units --all --plain --no-legend`.
 * @param enabledText One line per queried unit, such as "corosync.service enabled". The second word
 * is what `systemctl is-enabled` would print. That word is missing if the unit has no unit file.
 */
export function parseUnits(loadedText: string, enabledText: string): Record<string, Unit> {
  const loaded = new Map(
    loadedText.split('\n').flatMap((line) => {
      // systemctl may print a bullet before a failed unit.
      const [name = '', load, active, sub] = line.replace(/^[^\w@-]+/, '').split(/\s+/);
      if (load === undefined || active === undefined || sub === undefined) return [];
      return [[name, { load, active, sub }] as const];
    }),
  );
  const queried = enabledText.split('\n').filter((line) => line.trim() !== '');
  return Object.fromEntries(
    queried.map((line) => {
      const [name = '', enabled = ''] = line.split(' ');
      const state = loaded.get(name) ?? {
        load: inferLoadState(enabled),
        active: 'inactive',
        sub: 'dead',
      };
      return [name, { ...state, enabled }];
    }),
  );
}

function inferLoadState(enabled: string): string {
  if (enabled === '') return 'not-found';
  return enabled.startsWith('masked') ? 'masked' : 'loaded';
}
