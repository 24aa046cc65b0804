import { loadShellScript } from '../../util/shell-script.ts';
import type { GuestScripts } from './guest-script.ts';

/**
 * Returns the shell scripts for a firewall fault. The inject script makes a VM drop the packets of
 * the selected links in the given directions, and the revert script removes the rules again.
 */
export function buildFirewallScripts(...directions: readonly ('in' | 'out')[]): GuestScripts {
  // Each fault has its own tables, so that reverting it leaves the other faults active.
  const setTable = `table="halab_fault_${directions.join('')}_$link"`;
  return {
    buildInject: () =>
      `${setTable}\n${loadShellScript('trial/faults/scripts/drop-packets.sh', { directions: directions.join(' ') })}`,
    revert: `${setTable}; for family in inet netdev; do nft delete table "$family" "$table" 2>/dev/null || true; done`,
  };
}
