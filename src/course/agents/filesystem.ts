import { shellQuote } from '../../util/quote.ts';
import type { Agent } from './agent.ts';

/** ocf_heartbeat_Filesystem(7): its monitor looks at the mount. Taken away lazily, as a busy one would refuse. */
export const filesystem: Agent = {
  name: 'ocf:heartbeat:Filesystem',
  units: ({ directory }) => (directory === undefined ? [] : [mountUnit(directory)]),
  takeAway: ({ directory = '' }) => `umount --lazy ${shellQuote(directory)}`,
};

/** The unit that mounts a directory (systemd-escape(1), --path). */
function mountUnit(directory: string): string {
  const path = directory.split('/').filter((part) => part !== '');
  const escaped = path.map((part) =>
    [...part]
      .map((letter) =>
        /[\w:.]/.test(letter) ? letter : `\\x${letter.charCodeAt(0).toString(16).padStart(2, '0')}`,
      )
      .join(''),
  );
  return `${escaped.join('-') || '-'}.mount`;
}
