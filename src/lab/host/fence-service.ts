import { lstatSync } from 'node:fs';

// Debian's fence-virtd package enables and starts a system service, which runs as root and listens
// on the bridge of the system libvirt. A lab runs its own fence_virtd and does not need it.

/** Returns true if a path exists. A dangling symbolic link counts as an existing path. */
export type PathExists = (path: string) => boolean;

export const existsOnHost: PathExists = (path) =>
  lstatSync(path, { throwIfNoEntry: false }) !== undefined;

const INIT_SCRIPT = '/etc/init.d/fence_virtd';
const UNIT = 'fence_virtd.service';
/** The directories of unit files that administrators and packages use (systemd.unit(5)). */
const unitDirs = ['/etc', '/run', '/usr/local/lib', '/usr/lib', '/lib'].map(
  (prefix) => `${prefix}/systemd/system`,
);

/** Returns true if the host has a systemd unit or an init script for fence_virtd, in any state. */
export const hasFenceService = (exists: PathExists): boolean =>
  exists(INIT_SCRIPT) || unitDirs.some((dir) => exists(`${dir}/${UNIT}`));

/**
 * Returns the commands that stop the fence_virtd service and keep it from starting at boot. The
 * commands need root. The list is empty if no init system on the host can start the service.
 */
export function buildDisableFenceServiceCommands(exists: PathExists): string[][] {
  if (!hasFenceService(exists)) return [];
  // This directory exists only if systemd is the running init system (sd_booted(3)).
  if (exists('/run/systemd/system')) return [['systemctl', 'disable', '--now', UNIT]];
  if (exists(INIT_SCRIPT))
    return [
      ['update-rc.d', 'fence_virtd', 'disable'],
      ['invoke-rc.d', 'fence_virtd', 'stop'],
    ];
  // Nothing has started the service, but the host may boot with systemd later.
  return exists('/usr/bin/systemctl') ? [['systemctl', 'disable', UNIT]] : [];
}
