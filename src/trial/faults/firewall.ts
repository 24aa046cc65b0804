import { loadShellScript } from '../../util/shell-script.ts';
import { defineGuestFault, type GuestScripts } from './guest-script.ts';
import type { FaultContext } from './kind.ts';

/**
 * Returns the shell scripts of a fault that drops packets with nftables.
 * @param table The name of the fault's own tables, which may use the fault's variables.
 * @param buildRules Returns a script that creates tables named `$table`, with counters.
 */
export function buildNftablesScripts(table: string, buildRules: () => string): GuestScripts {
  // Each fault has its own tables, so that reverting it leaves the other faults active.
  const setTable = `table="halab_fault_${table}"`;
  const forEachTable = (command: string): string =>
    `${setTable}; for family in inet netdev; do nft ${command} table "$family" "$table" 2>/dev/null || true; done`;
  return {
    buildInject: () => `${setTable}\n${buildRules()}`,
    revert: forEachTable('delete'),
    repeatsAtBoot: true,
    effect: {
      test: `${forEachTable('list')} | grep -q 'packets [1-9]'`,
      missing: 'Its firewall rules have dropped no packet.',
    },
  };
}

/** Returns the scripts that drop the packets of the selected links in the given directions. */
export const buildFirewallScripts = (...directions: readonly ('in' | 'out')[]): GuestScripts =>
  buildNftablesScripts(`${directions.join('')}_$link`, () =>
    loadShellScript('trial/faults/scripts/drop-packets.sh', { directions: directions.join(' ') }),
  );

/**
 * Returns the common parts of the faults that drop a node's packets to and from the other nodes.
 * @param match An nftables expression that selects the packets, or "" for all.
 */
export function definePeerFault(kind: string, match: string) {
  const guestFault = defineGuestFault(
    kind,
    buildNftablesScripts(kind.replaceAll('-', '_'), () =>
      loadShellScript('trial/faults/scripts/drop-peer-packets.sh', { match }),
    ),
  );
  const inject = (fault: FaultContext): Promise<void> => {
    const spared = fault.machines
      .filter(({ role }) => role !== 'node')
      .flatMap(({ links }) => links.flatMap(({ ip }) => (ip === null ? [] : `${ip},`)))
      .join(' ');
    return guestFault.inject({ ...fault, parameters: { spared } });
  };
  return { ...guestFault, inject };
}
