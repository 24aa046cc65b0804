import { loadShellScript } from '../../util/shell-script.ts';
import type { GuestScripts } from './guest-script.ts';

const NFT_TABLE = 'inet halab_fault';

/**
 * Returns the shell scripts for a firewall fault. The inject script makes a VM drop its cluster
 * network packets in the given directions, and the revert script removes the firewall rules again.
 */
export const buildFirewallScripts = (...directions: readonly ('in' | 'out')[]): GuestScripts => ({
  buildInject: () =>
    loadShellScript('course/faults/scripts/drop-packets.sh', {
      table: NFT_TABLE,
      directions: directions.join(' '),
    }),
  revert: `nft delete table ${NFT_TABLE} 2>/dev/null || true`,
});
