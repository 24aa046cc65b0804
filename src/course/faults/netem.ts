import type { Scripts } from './inside.ts';

/** Spoils what leaves for the cluster network (tc-netem(8)). */
export const netem = (how: string): Scripts => ({
  begin: `tc qdisc replace dev "$device" root netem ${how}`,
  end: 'tc qdisc del dev "$device" root 2>/dev/null || true',
});
