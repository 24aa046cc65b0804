import { shellQuote } from '../../util/quote.ts';
import type { Agent } from './agent.ts';

/** See ocf_heartbeat_Filesystem(7). Its monitor checks that the file system is mounted. */
export const filesystem: Agent = {
  name: 'ocf:heartbeat:Filesystem',
  getUnits: ({ directory }) => (directory === undefined ? [] : [getMountUnitName(directory)]),
  // A plain umount would fail while the file system is busy.
  buildKillScript: ({ directory = '' }) => `umount --lazy ${shellQuote(directory)}`,
};

/**
 * Returns the name of the systemd mount unit for a directory. The path is escaped in the same way
 * as by `systemd-escape --path`.
 */
function getMountUnitName(directory: string): string {
  const segments = directory.split('/').filter((segment) => segment !== '');
  const escaped = segments.map((segment) =>
    [...segment]
      .map((char) =>
        /[\w:.]/.test(char) ? char : `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`,
      )
      .join(''),
  );
  return `${escaped.join('-') || '-'}.mount`;
}
