import type { Scripts } from './inside.ts';

const table = 'inet halab_fault';

/** Drops packets of the cluster network by nftables, in the directions that are named. */
export const dropping = (...directions: readonly ('in' | 'out')[]): Scripts => ({
  begin: `nft -f - <<END
table ${table} {
${directions.map((direction) => `  ${chains[direction]}`).join('\n')}
}
END`,
  end: `nft delete table ${table} 2>/dev/null || true`,
});

const chains = {
  in: 'chain in { type filter hook input priority -300; iifname "$device" drop; }',
  out: 'chain out { type filter hook output priority -300; oifname "$device" drop; }',
} as const;
